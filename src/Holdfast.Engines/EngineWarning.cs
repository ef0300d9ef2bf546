namespace Holdfast.Engines;

/// <summary>Something that can lose sessions or undo logouts, or a check that could not run.</summary>
/// <param name="Text">The problem and its remedy, for operators.</param>
/// <param name="LosesWrites">True if acknowledged writes can be lost now, without any further failure.</param>
public sealed record EngineWarning(string Text, bool LosesWrites);
