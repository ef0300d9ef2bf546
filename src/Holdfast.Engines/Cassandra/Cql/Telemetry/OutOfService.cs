using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

/// <summary>Describes for operators why no coordinator is in service.</summary>
internal sealed class OutOfService(CoordinatorPool pool)
{
    /// <summary>The number of entries in the description.</summary>
    public const int ToldMax = 8;

    private const int KeptMax = 64;

    private readonly SortedDictionary<string, string> _unreachable = new(StringComparer.Ordinal);

    private string? _emptyDataCenter;

    /// <summary>True if a reason is known.</summary>
    public bool IsKnown => _emptyDataCenter is not null || _unreachable.Count > 0 || pool.All.Length > 0;

    /// <summary>Notes that the local data centre has no host. Returns false if that is known.</summary>
    public bool NoHostIn(string local, string others)
    {
        bool isNews = _emptyDataCenter is null;
        _emptyDataCenter = $"no host of the cluster is in the local data centre '{local}'; there are: {others}";
        return isNews;
    }

    /// <summary>A host or a name could not be used.</summary>
    public void Add(string tried, string reason)
    {
        if (_unreachable.Count < KeptMax || _unreachable.ContainsKey(tried))
        {
            _unreachable[tried] = reason;
        }
    }

    /// <summary>The topology is known, so contact points are not needed any more.</summary>
    public void Forget() => _unreachable.Clear();

    /// <summary>The local data centre has hosts.</summary>
    public void HostsFound() => _emptyDataCenter = null;

    public string Describe()
    {
        if (_emptyDataCenter is not null)
        {
            return _emptyDataCenter;
        }

        Dictionary<string, string> tried = [];
        foreach (Coordinator coordinator in pool.All)
        {
            if (coordinator.State != CoordinatorState.Up)
            {
                tried[ClientMetrics.Name(coordinator)] = coordinator.LastTrouble ?? coordinator.State switch
                {
                    CoordinatorState.Connecting or CoordinatorState.Down => "not connected yet",
                    CoordinatorState.Probation => "connected, has not proved a quorum yet",
                    CoordinatorState.Draining => "drained by an operator",
                    _ => "ejected",
                };
            }
        }

        foreach ((string name, string reason) in _unreachable)
        {
            tried.TryAdd(name, reason);
        }

        int more = tried.Count - ToldMax;
        return tried.Count == 0
            ? "nobody has been tried yet"
            : string.Join(", ", tried.Take(ToldMax).Select(pair => $"{pair.Key} ({pair.Value})")) + (more > 0 ? $" and {more} more" : "");
    }
}
