namespace Holdfast.Operations;

/// <summary>What one command has done in a transaction, for the metrics.</summary>
/// <param name="Done">What it has asked of its keys.</param>
/// <param name="Hits">Its reads that found an entry.</param>
internal record struct CommandEffect(Operation Done, int Hits = 0, int Misses = 0);
