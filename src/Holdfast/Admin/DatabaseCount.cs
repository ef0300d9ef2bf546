namespace Holdfast.Admin;

/// <summary>The live entries of one database.</summary>
internal sealed record DatabaseCount(int Database, long Count, long Bytes, bool IsEstimate);
