using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Features;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Reads the state for <see cref="StopCheck"/>, and keeps the clearance of a host in the cluster, where all instances see it.</summary>
/// <remarks>Two operators who ask two instances within the same milliseconds may both get a yes. A transaction for that is not worth its cost.</remarks>
internal sealed class HostStops(CassandraSessionStore store, TimeProvider time) : IHostStops
{
    private static readonly SessionTtl s_claimLife = new(24 * 60 * 60);
    private static readonly TimeSpan s_answerMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_clocksApart = TimeSpan.FromMilliseconds(100);

    private readonly CqlCluster _cluster = store.Cluster;

    /// <summary>Asks whether a host may stop; null asks about any host. A yes is stored if <paramref name="claim"/> is true.</summary>
    public async Task<StopAnswer> AskAsync(string? host, bool claim, CancellationToken cancellationToken)
    {
        var asked = host is null ? null : await FindAsync(host, cancellationToken);
        if (host is not null && asked is null && Hosts().Count > 0)
        {
            return NotHere(host);
        }

        // This test can take seconds. This step comes first, to keep the time between reading and writing the clearance short.
        var doubt = asked is null ? null : await FindDoubtAsync(cancellationToken);
        var peers = asked is null ? null : await _cluster.CheckPeersAsync(asked.Address, trustsTokenMap: doubt is null);
        var read = await store.GetAtQuorumAsync(Key, cancellationToken);
        using var value = read.Value;
        if (read.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
        {
            return new(StopVerdict.Unknown, $"the storage does not answer ({read.Reason}).");
        }

        // The state of the hosts is read last. A host that is up then has proved itself since its last start.
        var open = Follow(Parse(value));
        var generation = open is null ? null : await ReadGenerationAsync(open.Host, cancellationToken);
        ClusterSnapshot snapshot = new(
            _cluster.LocalDataCenter,
            Hosts(),
            Replicas(_cluster.Topology),
            open,
            generation,
            time.GetUtcNow()
        )
        {
            UnknownStrategy = _cluster.Topology?.UnknownStrategy,
        };
        var answer = StopCheck.Check(snapshot, asked?.Address, peers?.Dependent) with { Warnings = [.. Warnings(peers, doubt)] };
        return
            answer.Verdict == StopVerdict.Yes
            && claim
            && asked is not null
            && await ClaimAsync(asked, cancellationToken) is { } problem
            ? new(StopVerdict.NotNow, problem)
            : answer;
    }

    public Task<StopAnswer> ClearAsync(string host, CancellationToken cancellationToken) =>
        AskAsync(host, claim: true, cancellationToken);

    public async Task<StopAnswer> WithdrawAsync(string host, CancellationToken cancellationToken)
    {
        var read = await store.GetAtQuorumAsync(Key, cancellationToken);
        using var value = read.Value;
        var stored = Parse(value);
        if (
            Follow(stored) is { } open
            && !await IsNamedAsync(open.Host, host, cancellationToken)
            && !await IsNamedAsync(stored!.Host, host, cancellationToken)
        )
        {
            return new(StopVerdict.No, $"the cleared host is {StopCheck.Name(open.Host)}.");
        }

        var deleted =
            read.Status == StoreStatus.Ok
                ? await store.KasksTable.CommitOneAsync(new Change(ChangeKind.Delete, Key), cancellationToken)
                : WriteResult.Ok;
        return read.Status is not (StoreStatus.Ok or StoreStatus.NotFound)
                ? new(StopVerdict.Unknown, $"the storage does not answer ({read.Reason}).")
            : deleted.Status != StoreStatus.Ok ? new(StopVerdict.Unknown, $"the clearance cannot be removed ({deleted.Reason}).")
            : value is null && await FindAsync(host, cancellationToken) is null ? NotHere(host)
            : new(StopVerdict.Yes, "no host is cleared to stop.");
    }

    /// <summary>The hosts of the local data centre.</summary>
    public IReadOnlyList<HostSnapshot> Hosts() =>
        [
            .. _cluster
                .Coordinators()
                .Where(host => host.DataCenter == _cluster.LocalDataCenter)
                .OrderBy(host => host.Address, StringComparer.Ordinal)
                .Select(host => new HostSnapshot(
                    host.Address,
                    host.State,
                    time.GetUtcNow() - (host.OutFor ?? host.StateFor),
                    Describe(host)
                )),
        ];

    private SessionKey Key => RecordFamilies.HostStop.KeyOf(_cluster.LocalDataCenter ?? "");

    /// <summary>The clearance with the present address of its host. In Kubernetes, a host returns with a new one.</summary>
    private StopClaim? Follow(StopClaim? claim) =>
        claim is not null && _cluster.Coordinators().FirstOrDefault(host => host.Host.Value == claim.HostId) is { } found
            ? claim with
            {
                Host = found.Address,
            }
            : claim;

    /// <summary>Why the replicas of a key are not known; null if they are. With no more hosts than copies, every host has every key.</summary>
    private async Task<string?> FindDoubtAsync(CancellationToken cancellationToken) =>
        _cluster.Topology is { Replication.SimpleFactor: 0 } topology && Hosts().Count <= Replicas(topology)
            ? null
            : await ReplicaPlacement.FindDoubtAsync(_cluster, time, s_answerMax, cancellationToken);

    private async Task<string?> ClaimAsync(HostSnapshot host, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var isAway = host.State is CoordinatorState.Down or CoordinatorState.Connecting;
        if ((isAway ? now.ToUnixTimeSeconds() : await ReadGenerationAsync(host.Address, cancellationToken)) is not { } generation)
        {
            return $"{StopCheck.Name(host.Address)} does not return the time of its last start.";
        }

        var id = _cluster.Coordinators().FirstOrDefault(known => known.Address == host.Address)?.Host.Value;
        var value = JsonSerializer.SerializeToUtf8Bytes(
            new StopClaim(host.Address, generation, now, id),
            StopClaimJson.Default.StopClaim
        );
        var written = await store.SetAtQuorumAsync(Key, value, s_claimLife, cancellationToken);
        return written.Status == StoreStatus.Ok ? null : $"the clearance cannot be stored ({written.Reason}).";
    }

    /// <summary>Asks the host itself for the time of its last start. Returns null if it does not answer.</summary>
    private async Task<long?> ReadGenerationAsync(string address, CancellationToken cancellationToken)
    {
        if (_cluster.Coordinators().FirstOrDefault(host => host.Address == address) is not { } host)
        {
            return null;
        }

        using CancellationTokenSource late = new(s_answerMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var answer = await _cluster.QueryThroughAsync(
                host.Host,
                "SELECT gossip_generation FROM system.local WHERE key = 'local'",
                ConsistencyLevel.One,
                either.Token
            );
            using var rows = answer.Rows;
            return rows is not null && rows.Read() && !rows.IsNull(0)
                ? BinaryPrimitives.ReadInt32BigEndian(rows.Column(0))
                : null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private IEnumerable<string> Warnings(PeerCheckResult? peers, string? doubt)
    {
        if (doubt is not null)
        {
            yield return $"the links between the other hosts could not be verified for all keys: {doubt}. Check 'nodetool status' on each host.";
        }
        else if (peers is { Dependent: null, IsProven: false })
        {
            yield return "the links between the other hosts could not be verified. Is a host down, here or in another data centre?";
        }

        if (_cluster.IsDiskNearlyFull)
        {
            yield return "Cassandra warns that the disk of a host is nearly full.";
        }

        if (_cluster.ClockOffset?.Duration() > s_clocksApart)
        {
            yield return $"the clock of this instance differs from the hosts by more than {s_clocksApart.TotalMilliseconds:0} ms.";
        }

        foreach (
            var host in _cluster
                .Coordinators()
                .Where(host => (host.ClockOffset - _cluster.ClockOffset)?.Duration() > s_clocksApart)
        )
        {
            yield return $"the clock of {StopCheck.Name(host.Address)} differs from the others by more than {s_clocksApart.TotalMilliseconds:0} ms.";
        }
    }

    private int Replicas(ClusterTopology? topology) =>
        topology?.Replication is not { } replication ? 0
        : replication.SimpleFactor > 0 ? replication.SimpleFactor
        : replication.FactorByDataCenter.GetValueOrDefault(_cluster.LocalDataCenter ?? "");

    private static StopClaim? Parse(SessionValue? value) =>
        value is null ? null : JsonSerializer.Deserialize(value.Copy(), StopClaimJson.Default.StopClaim);

    private StopAnswer NotHere(string host) =>
        new(
            StopVerdict.No,
            $"data centre {_cluster.LocalDataCenter} has no host {host}. Ask an instance in the data centre of the host."
        );

    private ValueTask<HostSnapshot?> FindAsync(string host, CancellationToken cancellationToken) =>
        Hosts()
            .ToAsyncEnumerable()
            .FirstOrDefaultAsync((known, token) => IsNamedAsync(known.Address, host, token), cancellationToken);

    /// <summary>Whether an operator means this host. The text is an address with or without its port, or a host name.</summary>
    private static async ValueTask<bool> IsNamedAsync(string address, string text, CancellationToken cancellationToken)
    {
        if (IPEndPoint.TryParse(text, out var endpoint))
        {
            return address == endpoint.ToString()
                || (endpoint.Port == 0 && StopCheck.Name(address) == endpoint.Address.ToString());
        }

        try
        {
            return (await Dns.GetHostAddressesAsync(text, cancellationToken)).Any(found =>
                StopCheck.Name(address) == found.ToString()
            );
        }
        catch (Exception unknown) when (unknown is SocketException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Why a host is out of service, in a few words.</summary>
    private static string? Describe(CoordinatorStatus host) =>
        host.State == CoordinatorState.Up
            ? null
            : host.LastTransition?.Reason switch
            {
                StateChangeReason.ContradictedUnavailable or StateChangeReason.ProbeContradicted => "cannot reach a quorum",
                StateChangeReason.ContradictedTimeout => "answers too late",
                StateChangeReason.ContradictedShare or StateChangeReason.AttributableFailures => "fails requests",
                StateChangeReason.Bootstrapping => "is joining the cluster",
                StateChangeReason.Operator when host.State == CoordinatorState.Draining => "an operator drained it",
                StateChangeReason.DataCenterLost => "the data centre was lost",
                StateChangeReason.Operator or StateChangeReason.Connected or StateChangeReason.ProbePassed => "is being tested",
                _ => host.Trouble ?? "not connected",
            };
}

/// <summary>A host was cleared to stop. No other host is cleared until this one has started again and reaches a quorum.</summary>
/// <param name="Host">Its address with its port. A reinstalled host keeps it.</param>
/// <param name="Generation">Its <c>gossip_generation</c> at that time: the time of its last start, in seconds since 1970.</param>
/// <param name="HostId">A host that returns with a new address keeps it. Null in a clearance of an older Holdfast.</param>
internal sealed record StopClaim(string Host, long Generation, DateTimeOffset At, Guid? HostId = null);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(StopClaim))]
internal sealed partial class StopClaimJson : JsonSerializerContext;
