namespace Holdfast.Engines.Cassandra;

/// <summary>Whether the name of a key matches a pattern.</summary>
/// <param name="pattern">The pattern, as UTF-8.</param>
/// <param name="name">The name.</param>
public delegate bool PatternMatcher(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> name);

/// <summary>The keys of database 0 that this instance wants in the table of lightweight transactions.</summary>
/// <param name="Patterns">May be empty: the instance still follows the patterns that are in force in the cluster. None has a line break.</param>
/// <param name="Matches">The same on all instances.</param>
public sealed record AtomicKeys(IReadOnlyList<string> Patterns, PatternMatcher Matches);
