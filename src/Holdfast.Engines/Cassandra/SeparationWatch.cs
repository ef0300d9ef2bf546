using System.Text.Json;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// Keeps a <see cref="Separation"/> for each data centre in the cluster, and turns <see cref="EachQuorumReads"/> on while the records
/// say that this instance's data centre is behind. Thread-safe.
/// </summary>
/// <remarks>
/// A data centre that was away lacks the record that says so. The records are therefore read at EACH_QUORUM, and a failure of that
/// read is also the sign of a separation.
/// </remarks>
internal sealed class SeparationWatch : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_intervalInDoubt = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_resultHoldsFor = TimeSpan.FromMinutes(1);

    private readonly CassandraSessionStore _store;
    private readonly SessionStatements _statements;
    private readonly Func<TimeSpan> _hintWindow;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _following;
    private volatile string[] _unrepaired = [];

    /// <summary>True if the last round found a data centre that did not answer. One such round can be the fault of a single node.</summary>
    private bool _wasApart;

    public SeparationWatch(
        CassandraSessionStore store,
        SessionStatements statements,
        Func<TimeSpan> hintWindow,
        TimeProvider time,
        ILogger logger
    )
    {
        (_store, _statements, _hintWindow, _time, _logger) = (store, statements, hintWindow, time, logger);
        store.EachQuorumReads.TurnOn();
        _following = FollowAsync(_closing.Token);
    }

    private enum Reach
    {
        All,

        /// <summary>The data centre in use answers, and another one does not.</summary>
        Apart,

        /// <summary>The cluster refuses reads at EACH_QUORUM, as ScyllaDB does, but deletes reach all data centres.</summary>
        AllForWrites,
    }

    /// <summary>The problem and its remedy for operators; null if no data centre needs a repair.</summary>
    public string? Problem =>
        _unrepaired is [var first, ..] all
            ? $"{string.Join(" and ", all)} may lack logouts, because a data centre was away for longer than Cassandra keeps hints. "
                + $"When all nodes are up, run 'nodetool repair --full {_store.Cluster.Keyspace}' on each node of {first}, "
                + $"and then 'holdfast coordinators undrain {first}'"
            : null;

    /// <summary>The data centres that have replicas. Null until the topology is known.</summary>
    public string[]? DataCenters =>
        _store.Cluster.Topology is { } topology
            ? [.. topology.DataCenters.Where(name => topology.Replication?.FactorByDataCenter.GetValueOrDefault(name) > 0)]
            : null;

    /// <summary>Resets all records, because a repair of one data centre's nodes compares them with the replicas everywhere.</summary>
    /// <returns>False if some data centre does not answer. No repair can be complete then.</returns>
    public async Task<bool> TryNoteRepairAsync(CancellationToken cancellationToken)
    {
        if (await ReadAsync(DataCenters ?? [], cancellationToken) is not (not Reach.Apart, var records))
        {
            return false;
        }

        foreach (string name in records.Keys.ToArray())
        {
            if (!await TryStoreAsync(records, name, Separation.None, cancellationToken))
            {
                return false;
            }
        }

        _unrepaired = [];
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closing.Dispose();
    }

    private static SessionKey KeyOf(string dataCenter) => RecordFamilies.Separation.KeyOf(dataCenter);

    private static Separation Parse(SessionValue? value)
    {
        try
        {
            return (value is null ? null : JsonSerializer.Deserialize(value.ToMemory().Span, SeparationJson.Default.Separation))
                ?? Separation.None;
        }
        catch (JsonException)
        {
            return Separation.None;
        }
    }

    private async Task FollowAsync(CancellationToken closing)
    {
        bool areTogether = false;
        while (true)
        {
            await Task.Delay(areTogether ? s_interval : s_intervalInDoubt, _time, closing);
            areTogether = _store.Cluster.CanServe && await RunRoundAsync(closing);
        }
    }

    /// <summary>Returns true if all data centres have answered.</summary>
    private async Task<bool> RunRoundAsync(CancellationToken closing)
    {
        if (DataCenters is not { Length: > 1 } names)
        {
            Obey([], mayReadEverywhere: false);
            return true;
        }

        var found = await ReadAsync(names, closing);
        (bool wasApart, _wasApart) = (_wasApart, found is (Reach.Apart, _));
        if (found is not var (reach, records) || (reach == Reach.Apart && !wasApart))
        {
            return false;
        }

        string? inUse = _store.Cluster.DataCenterInUse;

        // After a local read, the records of the other data centres can be outdated, and must not be written back.
        foreach (string name in names.Where(name => name == inUse || reach == Reach.All))
        {
            Separation next =
                reach == Reach.Apart ? records[name].Continued(_time.GetUtcNow(), _hintWindow()) : records[name].Ended();
            await TryStoreAsync(records, name, next, closing); // the next round repeats a failed write
        }

        Obey(records, mayReadEverywhere: reach == Reach.All);
        return reach != Reach.Apart;
    }

    private void Obey(Dictionary<string, Separation> records, bool mayReadEverywhere)
    {
        // The client can return to the local data centre before the next round.
        string?[] used = [_store.Cluster.DataCenterInUse, _store.Cluster.LocalDataCenter];
        if (mayReadEverywhere && used.Any(name => Separation.IsBehind(name, records, _time.GetUtcNow())))
        {
            _store.EachQuorumReads.TurnOn();
        }
        else
        {
            _store.EachQuorumReads.TurnOffFor(s_resultHoldsFor);
        }

        string? before = Problem;
        _unrepaired = Separation.ListUnrepaired(records);
        if (Problem is { } problem && problem != before)
        {
            _logger.Found(Check.Repair, problem);
        }
    }

    /// <summary>Reads the records everywhere, or else in the data centre in use. Returns null if that fails too, or if the cluster is overloaded.</summary>
    private async Task<(Reach Reach, Dictionary<string, Separation> Records)?> ReadAsync(
        string[] names,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, Separation> records = [];
        CqlOutcome everywhere = await ReadEachAsync(_statements.GetEverywhere);
        if (everywhere == CqlOutcome.Success)
        {
            return (Reach.All, records);
        }

        if (everywhere == CqlOutcome.Overloaded || await ReadEachAsync(_statements.GetAtQuorum) != CqlOutcome.Success)
        {
            return null;
        }

        bool isApart = everywhere != CqlOutcome.Refused || _store.DeleteReach is { IsDataCenterAway: true };
        return (isApart ? Reach.Apart : Reach.AllForWrites, records);

        async Task<CqlOutcome> ReadEachAsync(CqlStatement statement)
        {
            foreach (string name in names)
            {
                SessionValues key = new(KeyOf(name));
                CqlResult result = await _store.Cluster.ExecuteAsync(statement, key, null, cancellationToken);
                if (result.Outcome != CqlOutcome.Success)
                {
                    return result.Outcome;
                }

                using SessionValue? value = (await _store.ToReadResultAsync(new(result), cancellationToken)).Value;
                records[name] = Parse(value);
            }

            return CqlOutcome.Success;
        }
    }

    /// <summary>Writes a record if it has changed, and then also changes it in <paramref name="records"/>.</summary>
    private async Task<bool> TryStoreAsync(
        Dictionary<string, Separation> records,
        string name,
        Separation next,
        CancellationToken cancellationToken
    )
    {
        if (next == records[name])
        {
            return true;
        }

        records[name] = next;
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(next, SeparationJson.Default.Separation);
        return (await _store.SetAtQuorumAsync(KeyOf(name), value, SessionTtl.Never, cancellationToken)).Status == StoreStatus.Ok;
    }
}
