using System.Collections.Concurrent;

namespace Holdfast.Engines.Embedded.Renewals;

/// <summary>All renewals, by the write on the disk that each is about. Only the commit thread changes it. Every thread may look.</summary>
/// <remarks>
/// A write or delete without a condition does not know the entry that it replaces. The renewal of that entry stays until it is the oldest,
/// and no read finds it meanwhile.
/// </remarks>
/// <param name="capacityBytes">Above this, the oldest renewals are to be settled: their exact ends go to the disk.</param>
internal sealed class RenewalTable(long capacityBytes, RenewalNotes notes)
{
    /// <summary>Less than a thousand renewals, so that a commit that settles them stays short.</summary>
    public const long StepBytes = 256 * 1024;

    private readonly ConcurrentDictionary<long, LinkedListNode<Renewal>> _byWrite = new();
    private readonly LinkedList<Renewal> _byAge = [];
    private readonly List<PinnedRenewals> _pins = [];
    private long _capacityBytes = capacityBytes;
    private long _bytes;
    private long _removals;

    /// <summary>If this changes during a read that finds no renewal, the entry may just have lost one. Read it again.</summary>
    public long Removals => Volatile.Read(ref _removals);

    public long ExcessBytes => _bytes - _capacityBytes;

    public IEnumerable<Renewal> OldestFirst => _byAge;

    public Renewal? Find(long writeId) => _byWrite.TryGetValue(writeId, out LinkedListNode<Renewal>? node) ? node.Value : null;

    /// <summary>Takes the exact ends that an earlier process has noted. They are never settled, because their keys are unknown.</summary>
    public void Open(long nowMs)
    {
        List<RenewalNote> kept = [];
        long room = _capacityBytes;
        foreach (RenewalNote note in notes.Read(nowMs).OrderByDescending(note => note.StoredEndMs - note.EndsAtMs))
        {
            Renewal renewal = Renewal.Of(note);
            if ((room -= renewal.CostBytes) >= 0 && _byWrite.TryAdd(note.WriteId, new(renewal)))
            {
                kept.Add(note);
                renewal.Slot = kept.Count;
            }
        }

        notes.Reset(kept);
    }

    /// <summary>Puts the ends that are not settled on the disk. No renewal is applied afterwards.</summary>
    public void Close()
    {
        List<Renewal> all = [.. _byWrite.Values.Select(node => node.Value)];
        all.ForEach(renewal => renewal.SetFrozen(true));
        notes.Reset(all.ConvertAll(renewal => renewal.ToNote()));
        notes.Dispose();
    }

    /// <summary>Call this before a snapshot of the database is taken. Every thread may.</summary>
    public PinnedRenewals Pin()
    {
        PinnedRenewals pinned = new(this);
        lock (_pins)
        {
            _pins.Add(pinned);
        }

        return pinned;
    }

    public void Unpin(PinnedRenewals pinned)
    {
        lock (_pins)
        {
            _pins.Remove(pinned);
        }
    }

    /// <summary>Lowers the capacity for good, to one step below what the table holds. False if it holds no more than a step.</summary>
    public bool TryShrink()
    {
        _capacityBytes = Math.Min(_capacityBytes, Math.Max(StepBytes, _bytes - StepBytes));
        return _bytes > StepBytes;
    }

    /// <summary>Call this before the entry is written.</summary>
    public void Add(Renewal renewal)
    {
        renewal.NoteIn(notes);
        _byWrite[renewal.WriteId] = _byAge.AddLast(renewal);
        _bytes += renewal.CostBytes;
    }

    /// <summary>Call this after the entry was replaced.</summary>
    public void Remove(Renewal renewal)
    {
        lock (_pins)
        {
            foreach (PinnedRenewals pinned in _pins)
            {
                pinned.Keep(renewal);
            }
        }

        Interlocked.Increment(ref _removals);
        if (!_byWrite.TryRemove(renewal.WriteId, out LinkedListNode<Renewal>? node))
        {
            return;
        }

        notes.FreeSlot(renewal.Slot);
        if (node.List is not null)
        {
            _byAge.Remove(node);
            _bytes -= renewal.CostBytes;
        }
    }
}
