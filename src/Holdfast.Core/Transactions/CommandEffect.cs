using Holdfast.Operations;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Transactions;

/// <summary>What one command has done in a transaction, for the metrics.</summary>
/// <param name="Done">The operations that the command has performed.</param>
/// <param name="Hits">Its reads that found an entry.</param>
/// <param name="Written">The values that it has put.</param>
public record struct CommandEffect(Operation Done, int Hits = 0, int Misses = 0, WriteTally Written = default);
