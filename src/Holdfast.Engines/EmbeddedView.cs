namespace Holdfast.Engines;

/// <summary>The local disk in the status.</summary>
public sealed record EmbeddedView(long FreeBytes, long SizeBytes, DateTimeOffset? LastBackup, bool TakesWrites);
