using System.Net;
using Holdfast.Engines.Cassandra.Cql.Routing;

namespace Holdfast.Engines.Cassandra.Cql.Topology;

/// <summary>
/// The hosts of the cluster by host id. Every node may add hosts. Only a node in service removes hosts: a reinstalled node knows no others and
/// must not empty this table.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class ClusterMetadata
{
    /// <summary>Other nodes report the former host of an address for a while. Their reports are ignored for this time.</summary>
    public static readonly TimeSpan DisplacedFor = TimeSpan.FromSeconds(60);

    private readonly SortedDictionary<HostId, HostInfo> _hosts = [];
    private readonly Dictionary<HostId, (IPEndPoint At, TimeSpan Until)> _displaced = [];

    public IReadOnlyCollection<HostInfo> Hosts => _hosts.Values;

    /// <summary>The keyspace's replication; null while it is unknown.</summary>
    public Replication? Replication { get; private set; }

    /// <inheritdoc cref="ClusterTopology.UnknownPartitioner"/>
    public string? UnknownPartitioner { get; private set; }

    /// <inheritdoc cref="ClusterTopology.UnknownStrategy"/>
    public string? UnknownStrategy { get; private set; }

    /// <summary>True once a node has described the keyspace.</summary>
    public bool HasKeyspace => Replication is not null || UnknownStrategy is not null;

    /// <summary>The replication for the ring of a data centre. An unknown strategy is taken to keep the usual three copies.</summary>
    public Replication? ReplicationIn(string dataCenter) =>
        UnknownStrategy is null ? Replication : new Replication(new Dictionary<string, int> { [dataCenter] = 3 }, 0);

    /// <summary>Applies the report of a node. Returns true if anything changed.</summary>
    /// <param name="view">The report.</param>
    /// <param name="corrects">False if the report may be old. Then it adds hosts and describes the node itself, and changes nothing else.</param>
    /// <param name="mayRemove">Whether a host is removed that the report does not name.</param>
    /// <param name="now">The time.</param>
    public bool Apply(TopologyView view, bool corrects, Func<HostId, bool> mayRemove, TimeSpan now)
    {
        bool changed = false;
        foreach (HostId old in _displaced.Where(pair => now >= pair.Value.Until).Select(pair => pair.Key).ToList())
        {
            _displaced.Remove(old);
        }

        foreach (HostInfo host in view.Hosts)
        {
            bool isDisplaced = _displaced.TryGetValue(host.Id, out (IPEndPoint At, TimeSpan Until) former) && former.At.Equals(host.EndPoint);
            bool isNews = !_hosts.TryGetValue(host.Id, out HostInfo? known) || ((corrects || host.Id == view.Self.Id) && !known.SameAs(host));
            if (isNews && !isDisplaced)
            {
                _hosts[host.Id] = host;
                changed = true;
            }
        }

        HashSet<HostId> named = [.. view.Hosts.Select(host => host.Id)];
        foreach (HostInfo host in _hosts.Values.ToList())
        {
            bool isReplaced = host.Id != view.Self.Id && host.EndPoint.Equals(view.Self.EndPoint);
            if (isReplaced)
            {
                _displaced[host.Id] = (host.EndPoint, now + DisplacedFor);
            }

            if (isReplaced || (!named.Contains(host.Id) && mayRemove(host.Id)))
            {
                changed |= _hosts.Remove(host.Id);
            }
        }

        UnknownPartitioner = view.UnknownPartitioner;
        bool isOther = view.Replication is { } replication
            ? !replication.SameAs(Replication)
            : view.UnknownStrategy is { } strategy && strategy != UnknownStrategy;
        if (isOther && (corrects || !HasKeyspace))
        {
            (Replication, UnknownStrategy) = (view.Replication, view.UnknownStrategy);
            changed = true;
        }

        return changed;
    }
}
