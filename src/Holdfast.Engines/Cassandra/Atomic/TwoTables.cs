using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>The entries of a cluster. The key alone decides between Kask's table and the atomic one.</summary>
internal sealed class TwoTables(
    ClusterEntries plain,
    AtomicEntries atomic,
    AtomicDatabases databases,
    PatternWatch patterns,
    TableScan scan
) : IEntryStore, IBackdatedWrites
{
    private static readonly WriteResult s_notAtomic = WriteResult.Permanent(
        "Kask's table cannot hold this entry: run 'holdfast schema apply', and add the key's pattern to cassandra.atomic_keys"
    );

    private readonly Func<SessionKey, bool> _isInKasksTable = key => patterns.Guess(key) != Placement.Atomic;

    public long NowMs => plain.NowMs;

    public StoreTraits Traits { get; } = plain.Traits with { MayLag = true };

    public StoreState State { get; } = new() { ClockErrorMs = plain.ReadClockErrorMs };

    public Capabilities Capabilities =>
        field ??= new()
        {
            WhyUnsupported = (key, need) => CassandraLimits.WhyUnsupported(key, need, _isInKasksTable),
            Truncation = plain.Capabilities.Truncation,
            WriteTimestamps = plain.Capabilities.WriteTimestamps,
            Replicas = plain.Capabilities.Replicas,
            SlowListing = databases,
            TableScan = scan,
            BackdatedWrites = this,
        };

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        plain.CheckHealthAsync(cancellationToken);

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        patterns.IsSurelyPlain(key) && CassandraLimits.FitsKasksTable(key)
            ? plain.ReadAsync(key, cancellationToken)
            : PlaceAndReadAsync(key, cancellationToken);

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        changes.Span switch
        {
            [var only] when IsSurelyPlain(only) => plain.CommitAsync(changes, cancellationToken),
            [{ Kind: not ChangeKind.Check } only] => ApplyAsync(only, cancellationToken),
            _ => OneByOne.CommitAsync(this, changes, ApplyAsync, cancellationToken),
        };

    /// <summary>An atomic row tells of a write or a delete for some hours, whatever its time.</summary>
    public async ValueTask<WriteResult> PutAsOfAsync(Change put, long writtenAtMs, CancellationToken cancellationToken)
    {
        try
        {
            if (await patterns.PlaceAsync(put.Key, cancellationToken) == Placement.Atomic)
            {
                await atomic.TryCreateAsync(put, cancellationToken);
                return WriteResult.Ok;
            }
        }
        catch (ClusterFailedException failure)
        {
            return failure.Result;
        }

        SessionTtl life = new(Math.Min(SessionTtl.Until(put.EndsAtMs, NowMs).Seconds, SessionTtl.MaxSeconds));
        long timestamp = writtenAtMs * TimeSpan.MicrosecondsPerMillisecond;
        return FitsPlain(put) ? await plain.SetAtAsync(put, life, timestamp, cancellationToken) : s_notAtomic;
    }

    private static bool FitsPlain(in Change change) =>
        CassandraLimits.FitsKasksTable(change.Key) && (change.Kind != ChangeKind.Put || change.EntryKind == EntryKind.Bytes);

    private bool IsSurelyPlain(in Change change) =>
        FitsPlain(change) && change.Basis.Value is not AtomicValue && patterns.IsSurelyPlain(change.Key);

    private async ValueTask<EntryResult> PlaceAndReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        try
        {
            switch (await patterns.PlaceAsync(key, cancellationToken))
            {
                case Placement.Atomic:
                    return ResultOf(await atomic.ReadAsync(key, cancellationToken));
                case Placement.Shared when await atomic.PeekAsync(key, cancellationToken) is var row && row.Decides(NowMs):
                    return ResultOf(row.EntryAt(NowMs));
                default:
                    return CassandraLimits.FitsKasksTable(key)
                        ? await plain.ReadAsync(key, cancellationToken)
                        : EntryResult.Failed(s_notAtomic);
            }
        }
        catch (ClusterFailedException failure)
        {
            return EntryResult.Failed(failure.Result);
        }

        static EntryResult ResultOf(Entry? entry) => new(entry is null ? StoreStatus.NotFound : StoreStatus.Ok, entry);
    }

    private async ValueTask<WriteResult> ApplyAsync(Change change, CancellationToken cancellationToken)
    {
        try
        {
            if (change.Kind == ChangeKind.Flush && Databases.DatabaseOf(change.Key.Utf8.Span) is > 0 and var database)
            {
                await databases.FlushAsync(database, cancellationToken);
                return WriteResult.Ok;
            }

            return await patterns.PlaceAsync(change.Key, cancellationToken) switch
            {
                Placement.Atomic => await atomic.ApplyAsync(change, cancellationToken),
                Placement.Shared => await ApplySharedAsync(change, cancellationToken),
                _ => await ApplyPlainAsync(change, cancellationToken),
            };
        }
        catch (ClusterFailedException failure)
        {
            return failure.Result;
        }
    }

    /// <summary>A renewal reads its value again, because the owner of the basis may have disposed of it during a wait.</summary>
    private async ValueTask<WriteResult> ApplyPlainAsync(Change change, CancellationToken cancellationToken)
    {
        change = change.Kind == ChangeKind.Renew ? change with { Condition = Condition.Present } : change;
        return FitsPlain(change) ? await plain.CommitAsync(new[] { change }, cancellationToken) : s_notAtomic;
    }

    /// <summary>Whatever it writes, an instance that already or still takes the key for atomic reads the same.</summary>
    private async ValueTask<WriteResult> ApplySharedAsync(Change change, CancellationToken cancellationToken)
    {
        if (change.Kind == ChangeKind.Renew)
        {
            return (await atomic.PeekAsync(change.Key, cancellationToken)).Decides(NowMs)
                ? await atomic.ApplyAsync(change, cancellationToken)
                : await ApplyPlainAsync(change, cancellationToken);
        }

        WriteResult result = await this.CheckAsync(change, cancellationToken);
        result =
            result.Status == StoreStatus.Ok
                ? await ApplyPlainAsync(change with { Condition = Condition.Always }, cancellationToken)
                : result;
        return await result.ThenAsync(token => GiveWayAsync(change, token), cancellationToken);
    }

    private async ValueTask<WriteResult> GiveWayAsync(Change change, CancellationToken cancellationToken)
    {
        try
        {
            return await atomic.TryGiveWayAsync(change, cancellationToken) ? WriteResult.Ok : WriteResult.Exists;
        }
        catch (ClusterFailedException failure)
        {
            return failure.Result;
        }
    }
}
