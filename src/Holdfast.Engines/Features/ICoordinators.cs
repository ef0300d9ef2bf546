using System.Text.Json.Serialization;

namespace Holdfast.Engines.Features;

/// <summary>The open store spreads requests over hosts that an operator can steer: <c>holdfast coordinators</c>.</summary>
public interface ICoordinators
{
    ClusterView Read();

    /// <summary>Takes a coordinator out of service for all instances of the data centre, if the answer is yes.</summary>
    Task<StopAnswer> DrainAsync(string address, CancellationToken cancellationToken);

    /// <summary>Uses a coordinator again, or notes that a data centre is repaired. The answer is no if neither has this name.</summary>
    Task<StopAnswer> UndrainAsync(string address, CancellationToken cancellationToken);

    void SetMode(HealthMode mode);
}

/// <summary>The values of <c>health.mode</c> in the configuration.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<HealthMode>))]
public enum HealthMode
{
    /// <summary>Failing coordinators are ejected.</summary>
    [JsonStringEnumMemberName("act")]
    Act,

    /// <summary>Ejections are only reported.</summary>
    [JsonStringEnumMemberName("observe")]
    Observe,
}

/// <summary>The answer of <c>GET /admin/coordinators</c>.</summary>
public sealed record ClusterView(
    string? LocalDataCenter,
    string? DataCenterInUse,
    IReadOnlyList<string> DataCenters,
    HealthMode Mode,
    bool Serves,
    double? ClockOffsetSeconds,
    IReadOnlyList<CoordinatorView> Coordinators
);

/// <summary>One coordinator: the state, the reason and evidence for the last change, and the current traffic.</summary>
public sealed record CoordinatorView(
    string Host,
    string Address,
    string DataCenter,
    string Rack,
    string Version,
    string State,
    DateTimeOffset? Since,
    string? Reason,
    EvidenceView? Evidence,
    double Weight,
    double LatencySeconds,
    int InFlight,
    int Orphans,
    long Served,
    long Failed,
    long ServedAsLastResort,
    long FailedAsLastResort,
    ContradictionView? LastContradiction,
    string? Trouble
);

/// <summary>The failures that led to the last change of a coordinator's state.</summary>
public sealed record EvidenceView(string Level, int Required, int Alive, string? ContradictedBy, int Count, double WithinSeconds);

/// <summary>The last request that failed on this coordinator and then succeeded on another one.</summary>
public sealed record ContradictionView(DateTimeOffset At, string Kind, string Level, int Required, int Alive, string By);
