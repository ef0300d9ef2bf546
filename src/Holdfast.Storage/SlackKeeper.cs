namespace Holdfast.Storage;

/// <summary>
/// Applies the <see cref="SlackRule"/> to the commits of a store. It gives each written key its state of slack, lengthens renewals,
/// and leaves out a commit whose renewals the stored expiries already cover. A save of the stored bytes counts as a renewal. Thread-safe.
/// </summary>
/// <param name="slack">What clients may see. It is off in the embedded store, whose slack shows only after a crash.</param>
/// <param name="commit">The store's own commit, which takes the changes as they are.</param>
public sealed class SlackKeeper(
    IEntryStore store,
    RenewalSlack slack,
    Func<ReadOnlyMemory<Change>, CancellationToken, ValueTask<WriteResult>> commit
)
{
    /// <summary>To compare more bytes would hold up the thread that delivers the answers of other clients.</summary>
    private const int LargeValueBytes = 64 * 1024;

    /// <inheritdoc cref="IEntryStore.CommitAsync"/>
    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        foreach (ref readonly var change in changes.Span)
        {
            if (IsWriteOfClient(change) && (HasHadSlack(change) || (slack.IsOn && change.Terms.MayBeLate) || IsBlind(change)))
            {
                return CommitWithSlackAsync(changes.ToArray(), cancellationToken);
            }
        }

        return commit(changes, cancellationToken);
    }

    private async ValueTask<WriteResult> CommitWithSlackAsync(Change[] changes, CancellationToken cancellationToken)
    {
        // The entry of each change, as last seen. That of a put is only a recalled copy, until the store has been asked.
        var stored = Array.ConvertAll(changes, change =>
            IsOfClient(change) && IsPut(change) ? store.Recall(change.Key) : BasisOf(change)
        );
        bool HoldsForAll(Func<Change, Entry?, bool> holds) => !changes.Zip(stored, holds).Contains(false);

        var maySkip =
            slack.IsOn && HoldsForAll((change, entry) => NeedsNoWrite(change, entry) || (entry is null && MayRenew(change)));
        var mustRead =
            (
                maySkip
                && Array.Exists(changes, change =>
                    IsOfClient(change) && (IsPut(change) || change.Terms.Sight != KeySight.Current)
                )
            ) || !HoldsForAll(IsKnownWellEnough);
        var read = mustRead ? await ReadAsync(changes, stored, cancellationToken) : WriteResult.Ok;
        if (read.IsOutage())
        {
            return read with { Resolve = null };
        }

        // After any other failure the commit goes on, because a save replaces a damaged entry.
        if (maySkip && read.Status == StoreStatus.Ok && HoldsForAll(IsAlreadyStored))
        {
            return WriteResult.Ok;
        }

        return await commit(changes.Zip(stored, WithSlack).ToArray(), cancellationToken);
    }

    /// <summary>Fetches only a value that is as long as the new one, so the request's own size bounds the memory.</summary>
    private async ValueTask<WriteResult> ReadAsync(Change[] changes, Entry?[] stored, CancellationToken cancellationToken)
    {
        int[] places = [.. Enumerable.Range(0, changes.Length).Where(place => IsOfClient(changes[place]))];
        var lengths = Array.ConvertAll(places, place =>
            IsPut(changes[place]) && MayRenew(changes[place]) ? changes[place].Value.Length : -1
        );
        var read = await store.ReadManyAsync(
            Array.ConvertAll(places, place => changes[place].Key),
            (index, length) => length == lengths[index],
            cancellationToken
        );
        for (var index = 0; index < places.Length && read.Result.Status == StoreStatus.Ok; index++)
        {
            Invariant.Check(read.Entries[index]?.Value is null or BytesValue); // no value needs disposal
            stored[places[index]] = read.Entries[index];
        }

        if (lengths.Sum() >= LargeValueBytes)
        {
            await Task.Yield();
        }

        return read.Result;
    }

    private static bool IsOfClient(in Change change) => change.Terms.Sight != KeySight.None;

    private static bool IsPut(in Change change) => change.Kind == ChangeKind.Put;

    private static bool IsWriteOfClient(in Change change) =>
        IsOfClient(change) && change.Kind is ChangeKind.Put or ChangeKind.Renew;

    private static bool HasHadSlack(in Change change) => change.Terms.Copied is not null || change.Basis.Slack != SlackState.None;

    private static Entry? BasisOf(in Change change) => change.Basis.Value is null ? null : change.Basis;

    private static long? TtlMsOf(in Change change) =>
        change.Terms.NamedTtlSeconds is > 0 and var seconds ? seconds * 1000L : null;

    /// <summary>Such a framework computes the time from its own clock, so the time gets slack although it repeats no TTL exactly.</summary>
    private static bool NamesCheckedTime(in Change change) => change is { Leeway: Leeway.InAllWrites, Terms.IsAbsolute: true };

    /// <summary>Whether a write without a read may replace an entry whose slack a client has seen.</summary>
    private bool IsBlind(in Change change) =>
        change.Terms.Sight == KeySight.Unread && (slack.IsOn || store.State.ReportedSlack.MayBeWrittenBack(store.NowMs));

    private bool MayRenew(in Change change) => slack.IsOn && IsWriteOfClient(change) && change.Terms.MayBeLate;

    /// <summary>The guards and the receipt of a commit matter only if it writes something else.</summary>
    private bool NeedsNoWrite(Change change, Entry? entry) =>
        change is { NeedsCommit: false } and not { Kind: ChangeKind.Renew, Owners: not null }
        && (
            change is { Kind: ChangeKind.Check } or { IsReceipt: true }
            || (
                entry is { Slack: SlackState.Granted } stored
                && stored.EndsAtMs >= change.EndsAtMs
                && GrantMsFor(change, stored) is > 0 and var grantMs
                && stored.EndsAtMs - change.EndsAtMs <= grantMs
            )
        );

    private bool IsAlreadyStored(Change change, Entry? entry) =>
        NeedsNoWrite(change, entry)
        && (!IsOfClient(change) || (change.Judge(entry).Status == StoreStatus.Ok && entry?.MayBeLost != true))
        && (!IsPut(change) || SlackRule.HasOwnersOf(entry?.Owners, change));

    /// <summary>
    /// Another instance may have changed the key since its copy was made. That is harmless for the usual save of a new value, which
    /// repeats the TTL and gets no slack, and for a save that bars the key anyway.
    /// </summary>
    private bool IsKnownWellEnough(Change change, Entry? copy) =>
        !IsOfClient(change)
        || !IsPut(change)
        || (
            GrantMsFor(change, copy) == 0
            && (
                !IsBlind(change)
                || copy is { Slack: not SlackState.None }
                || (copy is { } known && SlackRule.RepeatsTtl(known, TtlMsOf(change)))
            )
        );

    /// <summary>Returns 0 unless the change is a renewal that may have slack.</summary>
    private long GrantMsFor(in Change change, Entry? entry) =>
        entry is { } stored
        && MayRenew(change)
        && (NamesCheckedTime(change) || (stored.Slack != SlackState.Barred && SlackRule.RepeatsTtl(stored, TtlMsOf(change))))
        && (!IsPut(change) || SlackRule.HasBytesOf(stored, change))
            ? Math.Min(slack.GrantFor(TtlMsOf(change) ?? change.EndsAtMs - store.NowMs), long.MaxValue - change.EndsAtMs)
            : 0;

    private Change WithSlack(Change change, Entry? stored)
    {
        var terms = change.Terms;
        if (
            !IsWriteOfClient(change)
            || (terms.Copied?.From ?? (terms.Sight == KeySight.Unread ? stored : BasisOf(change))) is not { } earlier
        )
        {
            return change;
        }

        var (ttlMs, ttlSeconds) = (TtlMsOf(change), earlier.TtlSeconds);
        var state = SlackRule.StateAfter(earlier, ttlMs, keepsExpiry: IsPut(change) && change.EndsAtMs == earlier.EndsAtMs);
        var grantMs = terms.Copied is null ? GrantMsFor(change, stored) : 0;
        if (grantMs > 0 && NamesCheckedTime(change) && !SlackRule.MayWriteBack(earlier, change.EndsAtMs, store.NowMs, grantMs))
        {
            ttlSeconds = SessionTtl.Until(change.EndsAtMs, store.NowMs).Seconds;
        }
        else if (state == SlackState.Barred || !SlackRule.RepeatsTtl(earlier, ttlMs))
        {
            grantMs = 0;
        }

        state = grantMs > 0 ? SlackState.Granted : state;
        return change with
        {
            EndsAtMs = change.EndsAtMs + grantMs,
            Slack = state,
            GrantedTtlSeconds = ttlSeconds,
            IsSession = change.IsSession && (state == SlackState.None || !terms.HasOlderPeer),

            // An expiry that may include slack already gets no more with a new value, or slack would add up over crashes.
            Leeway = (state, change.Leeway) switch
            {
                (SlackState.Barred, _) => Leeway.None,
                (SlackState.Granted, Leeway.InAllWrites) => Leeway.InRenewals,
                (_, var leeway) => leeway,
            },
        };
    }
}
