namespace Holdfast.Engines;

/// <summary>One host in the status.</summary>
internal sealed record HostView(string Address, string State, DateTimeOffset? Since, string? Reason);
