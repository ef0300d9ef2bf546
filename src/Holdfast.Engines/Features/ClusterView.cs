namespace Holdfast.Engines.Features;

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
