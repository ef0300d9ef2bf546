namespace Holdfast.Engines;

/// <summary>One host in the status.</summary>
public sealed record HostView(string Address, string State, DateTimeOffset? Since, string? Reason);
