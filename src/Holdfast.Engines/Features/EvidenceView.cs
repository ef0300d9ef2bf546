namespace Holdfast.Engines.Features;

/// <summary>The failures that led to the last change of a coordinator's state.</summary>
public sealed record EvidenceView(string Level, int Required, int Alive, string? ContradictedBy, int Count, double WithinSeconds);
