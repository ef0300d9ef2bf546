using Holdfast.Operations;
using Holdfast.Pages;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions;

namespace Holdfast.Admin;

/// <summary>Sums up the databases for operators. <see cref="KeyspaceCounts"/> decides how often the store is walked. Thread-safe.</summary>
/// <param name="pages">Knows the size of the large collections. Null for a store without pages.</param>
internal sealed class SessionCounter(SessionService service, PageSweeper? pages = null)
{
    /// <summary>The status and the metrics are needed most while the storage hangs.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan s_freshFor = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Task<SessionCount>? _running;
    private long _startedAt;
    private volatile SessionCount _latest = SessionCount.Unknown("the first count is still running.");

    /// <summary>Callers that come during a count share it. Never throws.</summary>
    public Task<SessionCount> CountAsync()
    {
        lock (_lock)
        {
            if (_running is not { IsCompleted: false })
            {
                _startedAt = service.Time.GetTimestamp();
                _running = CountAndKeepAsync();
            }

            return _running;
        }
    }

    /// <summary>Counts. If that takes long, the count goes on, and the caller gets the previous one.</summary>
    public async Task<SessionCount> ReadSoonAsync()
    {
        Task counting = CountAsync();
        var left = s_patience - SinceStart();
        if (left > TimeSpan.Zero)
        {
            await counting.WaitAsync(left, service.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _latest;
    }

    /// <summary>For a caller that cannot wait: returns the previous count, and begins one for the next call.</summary>
    public SessionCount ReadNow()
    {
        if (SinceStart() > s_freshFor)
        {
            _ = CountAsync();
        }

        return _latest;
    }

    private TimeSpan SinceStart()
    {
        lock (_lock)
        {
            return _running is null ? TimeSpan.MaxValue : service.Time.GetElapsedTime(_startedAt);
        }
    }

    private async Task<SessionCount> CountAndKeepAsync()
    {
        try
        {
            return _latest = await SumUpAsync();
        }
        catch (Exception fault)
        {
            service.Failures.Faulted(StoreOperation.Read, fault, null);
            return _latest = SessionCount.Unknown("an internal error, see the log of Holdfast.");
        }
    }

    private async Task<SessionCount> SumUpAsync()
    {
        if (service.Keyspace is not { } keyspace)
        {
            // The status shows the summary all the time, so it is short.
            return service.Store.WhyUnsupported(default, Need.SessionCount) is { } limitation
                ? new($"{limitation.Cause}. 'holdfast sessions count' says why.") { Problem = limitation.Remedy }
                : SessionCount.Unknown("this storage cannot count its sessions.");
        }

        var (result, counts) = await keyspace.ReadAllAsync(withHidden: true);
        return result.Status == StoreStatus.Ok
            ? SessionCount.Of(
                counts.ConvertAll(one => new DatabaseCount(
                    one.Database,
                    one.Count.Keys,
                    BytesOf(one.Database, one.Count),
                    one.Count.IsEstimate
                ))
            )
            : SessionCount.Unknown($"the storage failed ({result.Reason}).");
    }

    /// <summary>A count without a size is that of the other store of a move.</summary>
    private long BytesOf(int database, KeyCount count) =>
        count.Bytes == 0 ? 0 : count.Bytes + (pages?.Bytes.GetValueOrDefault(database) ?? 0);
}
