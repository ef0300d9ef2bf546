namespace Holdfast.Engines.Features;

/// <summary>How far a backup or a restore is.</summary>
public sealed record CopyProgress(long BytesDone, long BytesTotal);
