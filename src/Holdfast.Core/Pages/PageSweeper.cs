using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Pages;

/// <summary>
/// Removes the pages of each collection whose root is gone: deleted, replaced, expired, flushed, or never written. The owner's record goes
/// last, so a sweep that is cut off is done again. Several instances may sweep at once.
/// </summary>
public sealed partial class PageSweeper(IEntryStore store, IPageOwners owners, TimeProvider time, ILogger logger)
{
    private const int PagesPerCommit = 256;

    private const int CollectionsAtOnce = 8;

    /// <summary>A store with many collections in use is swept less often. </summary>
    private static readonly TimeSpan s_restPerCollection = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly RecordStore _records = new(store);
    private readonly OnceAMinute _warning = new(time);

    /// <summary>The paged collections that the last whole sweep has left; null before the first.</summary>
    public int? Collections { get; private set; }

    /// <summary>About their size in each database.</summary>
    public IReadOnlyDictionary<int, long> Bytes { get; private set; } = new Dictionary<int, long>();

    /// <summary>Returns null for a store without pages.</summary>
    public static PageSweeper? For(IEntryStore store, TimeProvider time, ILogger logger) =>
        store.Capabilities.PageOwners is { } owners ? new(store, owners, time, logger) : null;

    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops(IMeterFactory meters)
    {
        _ = meters
            .Create(RequestMetrics.MeterName)
            .CreateObservableGauge(
                "holdfast_paged_collections",
                () => Collections ?? double.NaN,
                null,
                "Large collections, such as hashes, that are stored in pieces. NaN until counted."
            );
        return [("pages", RunAsync)];
    }

    /// <summary>Looks at each collection once. An outage ends the sweep, and the status reports it.</summary>
    public async Task SweepAsync(CancellationToken stopping)
    {
        var (cursor, kept) = (0L, 0);
        ConcurrentDictionary<int, long> bytes = [];
        do
        {
            (var listed, var collections, cursor) = await owners.ListAsync(cursor, stopping);
            Report(listed);
            if (listed.Status != StoreStatus.Ok)
            {
                return;
            }

            foreach (var some in collections.Chunk(CollectionsAtOnce))
            {
                var results = await Task.WhenAll(some.Select(collection => SweepAsync(collection, bytes, stopping)));
                Array.ForEach(results, Report);
                if (Array.Exists(results, result => result.IsOutage()))
                {
                    return;
                }

                kept += results.Count(result => result.Status is not (StoreStatus.Ok or StoreStatus.NotFound));
            }
        } while (cursor != 0);

        (Collections, Bytes) = (kept, bytes);
    }

    [LoggerMessage(
        880,
        LogLevel.Warning,
        "The space of deleted collections cannot be given back: {Reason}. Holdfast keeps trying; check the storage"
    )]
    private static partial void SweepFailed(ILogger logger, string? reason);

    private async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(s_interval + ((Collections ?? 0) * s_restPerCollection), time, stopping);
            await SweepAsync(stopping);
        }
    }

    /// <summary>Returns <see cref="WriteResult.Exists"/> for a collection in use, and adds its size to that of its database.</summary>
    /// <remarks>A rename and the end of an upload rewrite the owner's record. So while the record is unchanged, a missing root stays missing.</remarks>
    private async Task<WriteResult> SweepAsync(long collection, ConcurrentDictionary<int, long> bytes, CancellationToken stopping)
    {
        var read = await store.ReadAsync(OwnerKey.Of(collection), stopping);
        using var value = read.Entry?.Value;
        if (value is null)
        {
            return read.Result;
        }

        var owner = PageOwner.Decode(value.ToMemory().Span);
        var (result, rooted) = await owners.FindCollectionAsync(owner.Database, owner.Name, stopping);
        Change[] guard = [];
        if (rooted != collection && result.Status == StoreStatus.Ok && store.Traits.MayReadUnconfirmed)
        {
            guard = await MarkOrphanAsync(collection, stopping);
            (result, rooted) = await owners.FindCollectionAsync(owner.Database, owner.Name, stopping);
        }

        if (rooted == collection)
        {
            bytes.AddOrUpdate(owner.Database, owner.Bytes, (_, sum) => sum + owner.Bytes);
            return WriteResult.Exists;
        }

        for (var first = 0L; first <= owner.LastNumber && result.Status == StoreStatus.Ok; first += PagesPerCommit)
        {
            var last = Math.Min(first + PagesPerCommit - 1, owner.LastNumber);
            Change[] changes =
            [
                new(last == owner.LastNumber ? ChangeKind.Delete : ChangeKind.Check, OwnerKey.Of(collection), Condition.SameValue)
                {
                    Basis = read.Entry!.Value,
                },
                new(ChangeKind.Delete, PageKeys.Upload(collection), Condition.Absent), // no slower clock may still find it alive
                .. guard.Select(mark => last == owner.LastNumber ? mark with { Kind = ChangeKind.Delete } : mark),
                .. from number in Enumerable.Sequence(first, last, 1)
                select new Change(ChangeKind.Delete, PageKeys.Page(collection, number)) { IsRecord = true },
            ];
            result = await _records.CommitAsync(changes, stopping);
        }

        return result;
    }

    /// <summary>Returns the check of the mark. A full disk is swept without one.</summary>
    private async Task<Change[]> MarkOrphanAsync(long collection, CancellationToken stopping)
    {
        Change mark = new(ChangeKind.Put, PageKeys.Orphan(collection)) { EndsAtMs = store.NowMs + TimeSpan.MillisecondsPerHour };
        return (await _records.CommitAsync([mark], stopping)).Status == StoreStatus.OutOfSpace
            ? []
            : [new(ChangeKind.Check, mark.Key, Condition.Present)];
    }

    private void Report(WriteResult result)
    {
        if (result.Status != StoreStatus.Ok && !result.IsConflict() && !result.IsOutage() && _warning.TryTake())
        {
            SweepFailed(logger, result.Reason);
        }
    }
}
