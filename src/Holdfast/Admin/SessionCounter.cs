using Holdfast.Operations;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions;

namespace Holdfast.Admin;

/// <summary>Sums up the databases for operators. <see cref="KeyspaceCounts"/> decides how often the store is walked. Thread-safe.</summary>
/// <param name="pages">Knows the size of the large collections. Null for a store without pages.</param>
internal sealed class SessionCounter(SessionService service, PageSweeper? pages = null)
{
    private SharedReading<SessionCount>? _counts;

    private SharedReading<SessionCount> Counts =>
        LazyInitializer.EnsureInitialized(ref _counts, () =>
            new(TryCountAsync, SessionCount.Unknown("the first count is still running."), service.Time)
        );

    /// <summary>Callers that come during a count share it. Never throws.</summary>
    public Task<SessionCount> CountAsync() => Counts.ReadAsync();

    /// <inheritdoc cref="SharedReading{T}.ReadSoonAsync"/>
    public Task<SessionCount> ReadSoonAsync() => Counts.ReadSoonAsync();

    /// <inheritdoc cref="SharedReading{T}.ReadNow"/>
    public SessionCount ReadNow() => Counts.ReadNow();

    private async Task<SessionCount> TryCountAsync()
    {
        try
        {
            return await SumUpAsync();
        }
        catch (Exception fault)
        {
            service.Failures.Faulted(StoreOperation.Read, fault, null);
            return SessionCount.Unknown("an internal error, see the log of Holdfast.");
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
