namespace Holdfast.Engines.Features;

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
