using System.Runtime.InteropServices;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Engines.Embedded.Renewals;

/// <summary>
/// The file <c>RENEWED</c>, with the exact expiry of each <see cref="Renewal"/>, so that a crash does not make sessions live longer.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A note is handed to the kernel before the renewal is answered, and nobody waits for the disk. So all notes survive the death of the
/// process. After a power cut, a note may lack the last renewals, and would end its session early. A start in another boot therefore
/// takes only the notes that could no longer change when the file was last synced. The other entries keep their slack.
/// <para>The file is a row of slots of one size. The first has a <see cref="Header"/>, and each other one a <see cref="RenewalNote"/>.</para>
/// </remarks>
internal sealed class RenewalNotes(string folder, ILogger logger) : IDisposable
{
    private const int SlotBytes = 40;

    private static readonly Guid s_boot = Platform.Current.ReadBootId();

    private readonly string _path = Path.Combine(folder, "RENEWED");
    private readonly Stack<int> _freeSlots = [];
    private volatile SafeFileHandle? _file;
    private int _slots;
    private long _changesUntilMs;
    private long _syncedAtMs;

    /// <summary>Returns the notes that are certain to be right. Such a note never changes again.</summary>
    public List<RenewalNote> Read(long nowMs)
    {
        byte[] bytes = [];
        Try(() => bytes = File.Exists(_path) ? File.ReadAllBytes(_path) : []);
        if (bytes.Length < SlotBytes || !RecordChecksum.IsValid(bytes.AsSpan(0, SlotBytes)))
        {
            return [];
        }

        Header header = MemoryMarshal.Read<Header>(bytes);
        long finalBeforeMs = header.Boot == s_boot && s_boot != Guid.Empty ? long.MaxValue : header.SyncedAtMs;
        return
        [
            .. from slot in bytes.Chunk(SlotBytes).Skip(1)
            where slot.Length == SlotBytes && RecordChecksum.IsValid(slot)
            let note = MemoryMarshal.Read<RenewalNote>(slot)
            where note.ChangesUntilMs < finalBeforeMs && note.StoredEndMs > nowMs
            select note with
            {
                ChangesUntilMs = 0,
            },
        ];
    }

    /// <summary>Replaces the file by one with these final notes, in the slots from 1 on. No note may be written meanwhile.</summary>
    public void Reset(IReadOnlyList<RenewalNote> notes)
    {
        Dispose();
        byte[] bytes = new byte[(1 + notes.Count) * SlotBytes];
        Encode(new Header(s_boot, SyncedAtMs: 1), bytes.AsSpan(0, SlotBytes));
        for (int index = 0; index < notes.Count; index++)
        {
            Encode(notes[index] with { ChangesUntilMs = 0 }, bytes.AsSpan((1 + index) * SlotBytes, SlotBytes));
        }

        _freeSlots.Clear();
        _slots = notes.Count;
        Try(() =>
        {
            AtomicFile.Write(_path, bytes);
            _file = File.OpenHandle(_path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        });
    }

    /// <summary>Only for the commit thread.</summary>
    public int TakeSlot(long changesUntilMs)
    {
        Volatile.Write(ref _changesUntilMs, Math.Max(_changesUntilMs, changesUntilMs));
        return _freeSlots.TryPop(out int slot) ? slot : ++_slots;
    }

    /// <summary>Only for the commit thread. The old note may stay, because no entry has its write id any more.</summary>
    public void FreeSlot(int slot) => _freeSlots.Push(slot);

    public void Write(int slot, RenewalNote note) => WriteSlot(slot, note);

    /// <summary>Makes the notes that can no longer change survive a power cut. Only one thread may call this.</summary>
    public void Sync(long nowMs)
    {
        if (_file is { } file && _syncedAtMs <= Volatile.Read(ref _changesUntilMs))
        {
            Try(() => Platform.Current.SyncData(file, _path));
            _syncedAtMs = nowMs;
            WriteSlot(0, new Header(s_boot, nowMs));
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private static void Encode<T>(T content, Span<byte> slot)
        where T : struct
    {
        MemoryMarshal.Write(slot, in content);
        RecordChecksum.Write(slot);
    }

    private void WriteSlot<T>(int slot, T content)
        where T : struct
    {
        Span<byte> bytes = stackalloc byte[SlotBytes];
        Encode(content, bytes);
        try
        {
            if (_file is { } file)
            {
                RandomAccess.Write(file, bytes, (long)slot * SlotBytes);
            }
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            GiveUp(failure);
        }
    }

    private static bool IsOfDisk(Exception failure) => failure.IsDiskError() || failure is ArgumentOutOfRangeException;

    private void Try(Action work)
    {
        try
        {
            work();
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            GiveUp(failure);
        }
    }

    /// <summary>A note that has missed a renewal would end its session early. So the file goes, until the next start.</summary>
    private void GiveUp(Exception failure)
    {
        _file = null; // another thread may still be writing, so the finalizer closes it
        EmbeddedLog.RenewalsNotNoted(logger, _path, failure.Message);
        try
        {
            File.Delete(_path);
        }
        catch (Exception further) when (further.IsDiskError())
        {
            EmbeddedLog.RenewalsNotNoted(logger, _path, further.Message);
        }
    }

    /// <param name="Boot">Of the process that has written the file.</param>
    /// <param name="SyncedAtMs">The disk has all notes as they were at this time.</param>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct Header(Guid Boot, long SyncedAtMs);
}

/// <summary>The exact expiry of one write of an entry. Its fields are stored in this order.</summary>
/// <param name="StoredEndMs">The entry's own expiry, after which the note is of no use.</param>
/// <param name="ChangesUntilMs">A later renewal writes the entry anew, and leaves this note as it is.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct RenewalNote(long WriteId, long EndsAtMs, long StoredEndMs, long ChangesUntilMs, SlackState Slack);
