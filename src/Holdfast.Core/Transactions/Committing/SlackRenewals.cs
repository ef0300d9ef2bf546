using System.Buffers;
using Holdfast.Storage;
using Holdfast.Transactions.Requests;
using Holdfast.Values;

namespace Holdfast.Transactions.Committing;

/// <summary>
/// Applies <c>sessions.renewal_slack</c> and the <see cref="SlackRule"/> to the changes of one attempt. A save of the stored bytes counts as a renewal.
/// </summary>
internal sealed class SlackRenewals
{
    private readonly Transaction _transaction;
    private readonly Watches _watches;
    private readonly RenewalSlack _slack;
    private readonly KeySlot[] _slots;

    /// <summary>The entry of each slot, as last seen. Null if it is missing or unknown.</summary>
    private Entry?[] _stored;

    /// <summary>Whether this object has asked the store. Until then, the entry of a put is only a recalled copy.</summary>
    private bool _hasRead;

    public SlackRenewals(Transaction transaction, Watches watches)
    {
        _watches = watches;
        var store = transaction.Store;
        (_transaction, _slack, _slots) = (transaction, store.Traits.RenewalSlack, transaction.UsedSlots());
        _stored = Array.ConvertAll(_slots, slot => IsPut(slot) ? store.Recall(slot.Key) : slot.Basis);
    }

    /// <summary>Whether a change may get slack, or may replace an entry that has had some.</summary>
    public static bool Concern(Transaction transaction)
    {
        var mayReplaceSlack = MayReplaceSlack(transaction);
        foreach (var slot in transaction.Slots)
        {
            if (slot.Stores && (slot.Terms.AllowsSlack || slot.SlackOrigin is not null || (mayReplaceSlack && !slot.IsRead)))
            {
                return true;
            }
        }

        return false;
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
            _watches.NoteWritten(slot.Key);
        }

        return true;
    }

    /// <summary>Gives each written key its state of slack, and lengthens the renewals that repeat their key's TTL.</summary>
    /// <exception cref="AttemptException">The storage is away.</exception>
    public async ValueTask PlanAsync()
    {
        if (!_hasRead && MayReplaceSlack(_transaction) && !All(IsKnownWellEnough))
        {
            await TryReadAsync();
        }

        foreach (var (slot, stored) in _slots.Zip(_stored))
        {
            if (slot.Stores && (slot.Terms.CopiedFrom ?? (slot.IsRead ? slot.Basis : stored)) is { } earlier)
            {
                Plan(slot, earlier, grantMs: slot.Terms.CopiedFrom is null ? GrantMsFor(slot, stored) : 0);
            }
        }
    }

    private static bool MayReplaceSlack(Transaction transaction) =>
        transaction.Store.Traits.RenewalSlack.IsOn || transaction.ReportedSlack.MayBeWrittenBack(transaction.NowMs);

    private static bool IsPut(KeySlot slot) => slot.Change == ChangeKind.Put;

    /// <summary>A lock is created on a condition, and is extended by a script or MULTI that has looked at it. Both leave an intent.</summary>
    private static bool MayRenew(KeySlot slot) =>
        slot
            is { Terms.AllowsSlack: true, ExpiresAtMs: > 0 }
                and (
                    { Change: ChangeKind.Renew, Order.Intent: Intent.None }
                    or { Change: ChangeKind.Put, Order.Intent: Intent.Save, Value: null or StringValue }
                );

    /// <summary>Such a framework computes the time from its own clock, so the time gets slack although it repeats no TTL exactly.</summary>
    private static bool NamesCheckedTime(KeySlot slot) => slot.Terms is { Role: ExpiryRole.CheckedByFramework, IsAbsolute: true };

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
        || (
            entry is { Slack: SlackState.Granted } stored
            && stored.EndsAtMs >= slot.ExpiresAtMs
            && GrantMsFor(slot, stored) is > 0 and var grantMs
            && stored.EndsAtMs - slot.ExpiresAtMs <= grantMs
        );

    /// <param name="earlier">The entry from which the key has its state of slack.</param>
    private void Plan(KeySlot slot, Entry earlier, long grantMs)
    {
        var ttlMs = TtlMsOf(slot);
        var keepsExpiry = IsPut(slot) && slot.ExpiresAtMs == earlier.EndsAtMs;
        var terms = slot.Terms with
        {
            Slack = SlackRule.StateAfter(earlier, ttlMs, keepsExpiry),
            GrantedTtlSeconds = earlier.TtlSeconds,
        };
        if (
            grantMs > 0
            && NamesCheckedTime(slot)
            && !SlackRule.MayWriteBack(earlier, slot.ExpiresAtMs, _transaction.NowMs, grantMs)
        )
        {
            var seconds = SessionTtl.Until(slot.ExpiresAtMs, _transaction.NowMs).Seconds;
            slot.PlanExpiry(terms with { Slack = SlackState.Granted, GrantedTtlSeconds = seconds }, grantMs);
        }
        else if (grantMs > 0 && terms.Slack != SlackState.Barred && SlackRule.RepeatsTtl(earlier, ttlMs))
        {
            slot.PlanExpiry(terms with { Slack = SlackState.Granted }, grantMs);
        }
        else
        {
            slot.PlanExpiry(terms);
        }
    }

    private long? TtlMsOf(KeySlot slot) => slot.Terms.HasNamedTtl ? slot.ExpiresAtMs - _transaction.NowMs : null;

    /// <summary>Returns 0 unless the change is a renewal that may have slack.</summary>
    private long GrantMsFor(KeySlot slot, Entry? entry) =>
        entry is { } stored
        && (NamesCheckedTime(slot) || (stored.Slack != SlackState.Barred && SlackRule.RepeatsTtl(stored, TtlMsOf(slot))))
        && Renews(slot, stored)
            ? Math.Min(_slack.GrantFor(slot.ExpiresAtMs - _transaction.NowMs), long.MaxValue - slot.ExpiresAtMs)
            : 0;

    /// <summary>
    /// Another instance may have changed the key since its copy was made. That is harmless for the usual save of a new value, which
    /// repeats the TTL and gets no slack, and for a save that bars the key anyway.
    /// </summary>
    private bool IsKnownWellEnough(KeySlot slot, Entry? copy) =>
        !IsPut(slot)
        || (
            GrantMsFor(slot, copy) == 0
            && (
                slot.IsRead
                || copy is { Slack: not SlackState.None }
                || (copy is { } known && SlackRule.RepeatsTtl(known, TtlMsOf(slot)))
            )
        );

    /// <summary>Fetches only a value that is as long as the new one, so the request's own size bounds the memory.</summary>
    private async ValueTask<bool> TryReadAsync()
    {
        _hasRead = true;
        var lengths = Array.ConvertAll(_slots, slot => IsPut(slot) && MayRenew(slot) ? BytesOf(slot).Length : -1);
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
