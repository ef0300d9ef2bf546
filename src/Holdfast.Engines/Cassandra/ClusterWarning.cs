namespace Holdfast.Engines.Cassandra;

/// <summary>Something that can lose sessions or undo logouts, or a check that could not run.</summary>
/// <param name="Text">The problem and its remedy, for operators.</param>
/// <param name="LosesWrites">True if acknowledged writes can be lost now, without any further failure.</param>
internal sealed record ClusterWarning(string Text, bool LosesWrites);
