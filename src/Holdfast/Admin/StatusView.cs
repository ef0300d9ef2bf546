using Holdfast.Access;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Limiting;
using Holdfast.Move;
using Holdfast.Naming;
using Holdfast.Observing;
using Holdfast.Peers;

namespace Holdfast.Admin;

/// <summary>The status of an instance.</summary>
/// <param name="Summary">The state and its cause, in one sentence.</param>
/// <param name="MayHostStop">Whether one host of the storage may go down.</param>
internal sealed record StatusView(StatusHealth Health, string Summary, bool MayHostStop, InstanceView Instance)
{
    /// <summary>The local data centre; null without Cassandra.</summary>
    public string? DataCenter { get; init; }

    /// <inheritdoc cref="EngineStatus.Copies"/>
    public string? Copies { get; init; }

    public IReadOnlyList<HostView> Hosts { get; init; } = [];

    /// <summary>All instances that share the storage, this one first. Empty on the embedded store.</summary>
    public IReadOnlyList<PeerView> Instances { get; init; } = [];

    public EmbeddedView? Embedded { get; init; }

    public SessionCount? Sessions { get; init; }

    /// <summary>Null without listing, and until the keys are counted.</summary>
    public ListingReport? Listing { get; init; }

    public UserReport? Users { get; init; }

    /// <summary>Whether the index of users can answer, in sentences.</summary>
    public string? UserIndex { get; init; }

    /// <summary>The lines of <c>redis.password_file</c>.</summary>
    public IReadOnlyList<Usage> Passwords { get; init; } = [];

    /// <summary>Each plain port with the TLS port beside it.</summary>
    public IReadOnlyList<Usage> Ports { get; init; } = [];

    /// <summary>Null without a move.</summary>
    public MoveView? Move { get; init; }

    /// <summary>All findings except that of the summary, the worst first.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>What this instance has refused lately, the latest first.</summary>
    public IReadOnlyList<RefusalView> Refusals { get; init; } = [];
}

/// <param name="Address">Where it serves sessions.</param>
/// <param name="IsInUse">Whether it asks for requests.</param>
/// <param name="Depooled">The reason of an operator who took it out of use; null otherwise.</param>
internal sealed record InstanceView(string Address, string Version, DateTimeOffset Started, bool IsInUse, Depooled? Depooled)
{
    /// <summary>The name of its machine.</summary>
    public string Machine { get; init; } = "";

    /// <summary>All addresses at which it serves sessions, that of HTTP first.</summary>
    public IReadOnlyList<string> Listeners { get; init; } = [];

    /// <summary>Why it has taken itself out of the pool; null while it has not.</summary>
    public string? LeftPool { get; init; }

    /// <summary>The Redis commands that wait for the storage.</summary>
    public int WaitingCommands { get; init; }
}

/// <summary>One of the instances that share the storage.</summary>
/// <param name="Address">Its main listener.</param>
/// <param name="IsThis">Whether it is the instance that answers.</param>
internal sealed record PeerView(
    string Machine,
    string Address,
    string Version,
    PeerState State,
    DateTimeOffset Started,
    bool IsThis
)
{
    /// <inheritdoc cref="PeerAnswer.ClientsFail"/>
    public bool ClientsFail { get; init; }

    public static PeerView Of(Peer instance, bool isThis) =>
        new(instance.Row.Machine, instance.Row.Address, instance.Row.Version, instance.State, instance.Row.Started, isThis)
        {
            ClientsFail = instance.ClientsFail,
        };

    /// <summary>A depooled peer still serves requests, so it can replace an instance that is depooled too.</summary>
    public static bool HasServingPeer(IReadOnlyList<PeerView> instances)
    {
        var isDepooled = instances.Any(one => one is { IsThis: true, State: PeerState.Depooled });
        return instances
            .Where(one => one is { IsThis: false, ClientsFail: false })
            .Any(one => one.State == PeerState.Serving || (isDepooled && one.State == PeerState.Depooled));
    }
}

/// <summary>One cause of refusals, as the status shows it.</summary>
/// <param name="Kind">As the label of <c>holdfast_refusals_total</c>.</param>
/// <param name="Count">Since the start of the process.</param>
/// <param name="LastClient">An address.</param>
internal sealed record RefusalView(string Kind, string Cause, string Remedy, long Count, DateTimeOffset Last, string LastClient)
{
    private const int Most = 20;

    /// <summary>The alert is a ticket, which may wait for a day.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromDays(1);

    public static List<RefusalView> ReadRecent(Refusals refusals, TimeProvider time) =>
        [.. refusals.ReadSince(time.GetUtcNow() - s_recent).Take(Most).Select(Of)];

    private static RefusalView Of(RefusalReport report)
    {
        var (kind, cause, remedy) = report.Refusal;
        return new(Refusals.NameOf(kind), cause, remedy, report.Count, report.Last, report.LastClient);
    }
}
