using System.Buffers;
using Holdfast.Sessions;
using Holdfast.Transactions.Running;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>Applies <c>sessions.renewal_slack</c> to the changes of one attempt. A save of the stored bytes counts as a renewal.</summary>
internal sealed class SlackRenewals
{
    private readonly Transaction _transaction;
    private readonly RenewalSlack _slack;
    private readonly KeySlot[] _slots;

    /// <summary>The entry of each slot, as last seen. Null if it is missing or unknown.</summary>
    private Entry?[] _stored;

    public SlackRenewals(Transaction transaction)
    {
        var store = transaction.Service.Store;
        (_transaction, _slack, _slots) = (transaction, store.Traits.RenewalSlack, transaction.UsedSlots());
        _stored = Array.ConvertAll(_slots, slot => IsPut(slot) ? store.Recall(slot.Key) : slot.Basis);
    }

    /// <summary>Returns true if one read shows that the store has all that the attempt would write. The attempt is then done.</summary>
    /// <exception cref="AttemptException">The storage is away.</exception>
    public async ValueTask<bool> TrySkipAsync()
    {
        if (!All((slot, entry) => NeedsNoWrite(slot, entry) || (entry is null && MayRenew(slot))))
        {
            return false;
        }

        var mustRead = _transaction.HasUncheckedReads || _transaction.Moments > 1 || Array.Exists(_slots, IsPut);
        if (
            (mustRead && !await TryReadAsync())
            || !All((slot, entry) => slot.HoldsFor(entry) && NeedsNoWrite(slot, entry) && entry?.MayBeLost != true)
        )
        {
            return false;
        }

        foreach (var slot in _slots.Where(slot => slot.Stores))
        {
            _transaction.Service.Watches.NoteWritten(slot.Key);
        }

        return true;
    }

    /// <summary>Lengthens each renewal of the commit. A first expiry and a shorter one stay exact.</summary>
    public void AddSlack()
    {
        foreach (var (slot, entry) in _slots.Zip(_stored))
        {
            if (entry is { EndsAtMs: > 0 } stored && Renews(slot, stored))
            {
                var latestMs = _slack.AddTo(slot.ExpiresAtMs, _transaction.NowMs);
                slot.ExpiresAtMs = stored.EndsAtMs <= latestMs ? latestMs : slot.ExpiresAtMs;
            }
        }
    }

    private static bool IsPut(KeySlot slot) => slot.Change == ChangeKind.Put;

    /// <summary>A lock is created on a condition, and is extended by a script or MULTI that has looked at it. Both leave an intent.</summary>
    private static bool MayRenew(KeySlot slot) =>
        slot
            is { AllowsSlack: true, ExpiresAtMs: > 0 }
                and (
                    { Change: ChangeKind.Renew, Intent: Intent.None }
                    or { Change: ChangeKind.Put, Intent: Intent.Save, Value: null or StringValue }
                );

    private static ReadOnlySequence<byte> BytesOf(KeySlot put) => put.Value is StringValue value ? new(value.Bytes) : put.Body;

    private static bool Renews(KeySlot slot, Entry stored) => MayRenew(slot) && (!IsPut(slot) || HasBytes(stored, BytesOf(slot)));

    private static bool HasBytes(Entry stored, ReadOnlySequence<byte> bytes) =>
        stored.Kind == EntryKind.Bytes
        && stored.Value != BytesValue.Omitted
        && stored.Value.Length == bytes.Length
        && new SequenceReader<byte>(bytes).IsNext(stored.Value.ToMemory().Span);

    private bool All(Func<KeySlot, Entry?, bool> holds) => !_slots.Zip(_stored, holds).Contains(false);

    private bool NeedsNoWrite(KeySlot slot, Entry? entry) =>
        slot is { Change: ChangeKind.Check, Deletes: false, IsLogout: false }
        || (entry is { } stored && Renews(slot, stored) && _slack.Covers(stored.EndsAtMs, slot.ExpiresAtMs, _transaction.NowMs));

    /// <summary>Fetches only a value that is as long as the new one, so the request's own size bounds the memory.</summary>
    private async ValueTask<bool> TryReadAsync()
    {
        var lengths = Array.ConvertAll(_slots, slot => IsPut(slot) ? BytesOf(slot).Length : -1);
        try
        {
            _stored = (
                await _transaction.Calls.ReadManyAsync([.. _slots.Select(slot => slot.Key)], (index, length) =>
                    length == lengths[index]
                )
            ).Entries;
        }
        catch (AttemptException failure) when (failure.Attempt is Attempt.Refused)
        {
            return false; // a save replaces a damaged entry
        }

        Invariant.Check(Array.TrueForAll(_stored, entry => entry?.Value is null or BytesValue)); // no value needs disposal
        await _transaction.YieldIfLongAsync(hasWaited: true, lengths.Sum());
        return true;
    }
}
