using Holdfast.Move.Old;
using Holdfast.Move.Remote;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>
/// Sends every request to the other store of a move. Application servers then see the same sessions, whichever store they use.
/// </summary>
/// <remarks>Receipts for commits in doubt would stay as keys in the site's Redis, and few writes would need one.</remarks>
/// <param name="store">The new store. It keeps only the service's own entries so far.</param>
/// <param name="changeOver">Called when the fence is there. Returns the route that the request takes instead.</param>
internal sealed class ForwardingRoute(OldStore old, IEntryStore store, Intake intake, Func<Task<IRoute>> changeOver) : IRoute
{
    private const long RecentMs = 15_000;

    public static readonly Limitation NoReceipts = new("the old store keeps no receipts", "Run 'holdfast move finish'.");

    private static readonly Limitation s_noDatabase = new(
        "Holdfast forwards to a Redis that lacks this database",
        "Raise 'databases' there."
    );

    private volatile Failure? _failure;

    public string? RecentFailure => _failure is { } last && store.NowMs - last.AtMs < RecentMs ? last.Reason : null;

    public RouteKind Kind => RouteKind.Forwarding;

    public OldStore Remote => old;

    public IReplicas Replicas => old.Replicas;

    public Limitation? WhyUnsupported(SessionKey key, Need need) =>
        Databases.DatabaseOf(key.Utf8.Span) >= old.DatabaseCount ? s_noDatabase
        : old.HasOnlyStrings ? StringEntries.WhyUnsupported(key, need)
        : null;

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var name = Databases.NameOf(key).ToArray();
        var read = await old.ReadAsync(Databases.DatabaseOf(key.Utf8.Span)!.Value, [name], needsVersions: true, intake.Whole);
        if (read.IsFenced)
        {
            return await (await changeOver()).ReadAsync(key, cancellationToken);
        }

        return read.Entries[0] switch
        {
            null => new(StoreStatus.NotFound),
            { Content: not null } entry => new(StoreStatus.Ok, entry.ToEntry(store.NowMs)),
            var entry when intake.TakesInParts(entry) => new(StoreStatus.Ok, RemoteOf(key, entry)),
            var entry => EntryResult.Failed(
                WriteResult.Permanent($"{old.Name} has the key, but {intake.FindObstacle(key, entry)}")
            ),
        };
    }

    /// <summary>One script reads the keys of one database, as far as they fit into its reply.</summary>
    public async ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        if (keys.Select(key => Databases.DatabaseOf(key.Utf8.Span)).Distinct().ToList() is [{ } database])
        {
            var read = await old.ReadAsync(
                database,
                [.. keys.Select(key => Databases.NameOf(key).ToArray())],
                needsVersions: true,
                intake.Whole
            );
            if (read.IsFenced)
            {
                return await (await changeOver()).ReadManyAsync(keys, wantsValue, cancellationToken);
            }

            if (
                read.Entries.Count == keys.Count
                && !read.Entries.Any(entry => entry is { Content: null } && !intake.TakesInParts(entry))
            )
            {
                return new(
                    WriteResult.Ok,
                    [
                        .. read.Entries.Select(
                            (entry, index) =>
                                entry is { IsLarge: true }
                                    ? RemoteOf(keys[index], entry)
                                    : entry?.ToEntry(store.NowMs).KeepValueIf(wantsValue, index)
                        ),
                    ]
                );
            }
        }

        return await Snapshot.ReadPiecemealAsync(keys, wantsValue, ReadAsync, cancellationToken);
    }

    /// <summary>
    /// Changes of the service's own entries cannot be part of a commit in the old store. So this method checks their conditions, then
    /// commits in the old store, and then applies those changes.
    /// </summary>
    public async ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken)
    {
        if (RemoteCommit.NeedsOwnStore(changes))
        {
            return WriteResult.Exists;
        }

        foreach (var change in changes.Where(MovingStore.IsOwn))
        {
            if (await store.CheckAsync(change, cancellationToken) is { Status: not StoreStatus.Ok } obstacle)
            {
                return obstacle;
            }
        }

        var result = await ForwardAsync(changes, isRepeat: false, cancellationToken);
        if (result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace)
        {
            _failure = new(result.Reason, store.NowMs);
        }

        return result;
    }

    public async ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken)
    {
        if ((await old.DescribeAsync()).HasOnlyStrings)
        {
            return new(WriteResult.Permanent($"{old.Name} cannot count its sessions"));
        }

        var (_, keys, expiring) = (await old.CountAsync()).Find(count => count.Database == database);
        return new(WriteResult.Ok, keys, expiring) { IsMoving = true };
    }

    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken)
    {
        // A list that began in the own store starts again.
        var page = await old.ListAsync(database, cursor >= IRoute.OldCursor ? cursor & ~IRoute.OldCursor : 0);
        var types = await Task.WhenAll(page.Names.Select(name => old.TypeOfAsync(database, name)));
        var keys =
            from listed in page.Names.Zip(types, (name, type) => (Name: name, Kind: OldContent.KindOf(type)))
            where listed.Kind is not null
            select (Databases.KeyOf(database, listed.Name), listed.Kind!.Value);
        return new(WriteResult.Ok, [.. keys], page.Cursor == 0 ? 0 : page.Cursor | IRoute.OldCursor, page.IsComplete ? 0 : 1);
    }

    /// <summary>
    /// The old store keeps no receipts, so a commit that is in doubt is sent again. A value that depends on what was read, such as a
    /// counter, fails instead. So does a delete whose condition no longer holds, because its own first attempt may be the cause.
    /// </summary>
    private async ValueTask<WriteResult> ForwardAsync(Change[] changes, bool isRepeat, CancellationToken cancellationToken)
    {
        Change[] forwarded = [.. changes.Where(change => !MovingStore.IsOwn(change))];
        var isInDoubt = isRepeat;
        WriteResult result;
        try
        {
            await old.WaitUntilConnectedAsync(cancellationToken);
            foreach (var change in forwarded)
            {
                // Only a logout stops the write. Sessions in the old store do not depend on the new one.
                if (await change.RunLastCheckAsync(store, cancellationToken) is { Status: StoreStatus.Ok or StoreStatus.Exists })
                {
                    return WriteResult.Exists;
                }
            }

            isInDoubt = true;
            result = await old.CommitAsync(forwarded, RemoteCommit.StepsOf(forwarded, old.Ledger ?? old.Fence)) is { } answer
                ? await answer.ThenAsync(token => CommitOwnAsync(changes, token), cancellationToken)
                : await MovingStore.CommitAsync(await changeOver(), changes, cancellationToken);
            isInDoubt = isRepeat;
        }
        catch (StoreFailedException failure)
        {
            result = failure.Result;
        }

        if (
            isRepeat
            && result.Status is StoreStatus.Exists or StoreStatus.NotFound
            && !Array.TrueForAll(forwarded, ChangesNoValue)
        )
        {
            return WriteResult.Permanent($"{old.Name} did not answer a write, and cannot tell whether it took effect");
        }

        if (!isInDoubt || !result.IsOutage() || result.Resolve is not null)
        {
            return result;
        }

        var dependsOnRead =
            Array.Exists(forwarded, change => change.Kind == ChangeKind.Put)
            && Array.Exists(forwarded, change => change.Condition != Condition.Always);
        return dependsOnRead
            ? result with
            {
                IsPermanent = true,
            }
            : result.InDoubt(later => ForwardAsync(changes, isRepeat: true, later));

        static bool ChangesNoValue(Change change) => change.Kind is ChangeKind.Check or ChangeKind.Renew;
    }

    private Entry RemoteOf(SessionKey key, OldEntry entry) => new RemoteEntry(old, key, entry, store.NowMs).Entry;

    private ValueTask<WriteResult> CommitOwnAsync(Change[] changes, CancellationToken cancellationToken)
    {
        Change[] own =
        [
            .. changes
                .Where(change => MovingStore.IsOwn(change) && change.Kind != ChangeKind.Check)
                .Select(change => change with { Condition = Condition.Always }),
        ];
        return own.Length > 0 ? store.CommitAsync(own, cancellationToken) : new(WriteResult.Ok);
    }

    private sealed record Failure(string? Reason, long AtMs);
}
