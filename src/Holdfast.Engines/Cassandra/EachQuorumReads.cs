using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>Repeats each read at EACH_QUORUM while the data centre in use may have missed writes or logouts. Thread-safe.</summary>
/// <remarks>
/// Cassandra then merges the replies of all data centres, and repairs the row on the replicas that it has asked.
/// The local read comes first, because it waits through an outage, and because its result serves if another data centre does not answer.
/// </remarks>
internal sealed class EachQuorumReads(CqlCluster cluster, TimeProvider time)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1.4);

    private long _offUntil = long.MaxValue;

    public bool AreOn => time.GetTimestamp() >= Volatile.Read(ref _offUntil);

    /// <summary>Returns the same read at EACH_QUORUM. It fails at once if a data centre is known to be down.</summary>
    public static CqlStatement Widen(CqlStatement read) =>
        new($"{read.Name}_everywhere", read.Cql, ConsistencyLevel.EachQuorum)
        {
            Columns = read.Columns,
            IsPreparedOnDemand = true,
            IsOptional = true,
            WaitsInOutage = false,
            Deadline = s_timeout,
        };

    public void TurnOn() => TurnOffFor(TimeSpan.Zero);

    /// <summary>Local reads are enough for this long. So an instance that has been frozen or cut off trusts them no longer.</summary>
    public void TurnOffFor(TimeSpan span) =>
        Volatile.Write(ref _offUntil, time.GetTimestamp() + (long)(span.TotalSeconds * time.TimestampFrequency));

    /// <param name="everywhere">The result of <see cref="Widen"/> for <paramref name="local"/>.</param>
    /// <param name="within">The time for both reads.</param>
    public ValueTask<CqlResult> ReadAsync(
        CqlStatement local,
        CqlStatement everywhere,
        ICqlValues key,
        TimeSpan within,
        CancellationToken cancellationToken
    ) =>
        AreOn
            ? ReadTwiceAsync(local, everywhere, key, within, cancellationToken)
            : cluster.ExecuteAsync(local, key, null, within, cancellationToken);

    private async ValueTask<CqlResult> ReadTwiceAsync(
        CqlStatement local,
        CqlStatement everywhere,
        ICqlValues key,
        TimeSpan within,
        CancellationToken cancellationToken
    )
    {
        long began = time.GetTimestamp();
        CqlResult first = await cluster.ExecuteAsync(local, key, null, within, cancellationToken).ConfigureAwait(false);

        // The other half of the time is for a write that depends on this read.
        TimeSpan share = (within - time.GetElapsedTime(began)) / 2;
        if (first.Outcome != CqlOutcome.Success || share <= TimeSpan.Zero || cluster.Topology is { DataCenters.Count: 1 })
        {
            return first;
        }

        CqlResult merged = await cluster.ExecuteAsync(everywhere, key, null, share, cancellationToken).ConfigureAwait(false);
        if (merged.Outcome != CqlOutcome.Success)
        {
            return first;
        }

        first.Rows?.Dispose();
        return merged;
    }
}
