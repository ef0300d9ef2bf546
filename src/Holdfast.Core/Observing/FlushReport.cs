namespace Holdfast.Observing;

/// <summary>The last flush of a database.</summary>
/// <param name="By">The caller and its address, or the operator's command.</param>
/// <param name="Keys">How many keys it ended; null if the storage could not count them.</param>
/// <param name="Summary">All of this in one sentence.</param>
public sealed record FlushReport(int Database, DateTimeOffset At, string By, long? Keys, string Summary);
