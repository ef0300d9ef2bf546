namespace Holdfast.Engines.Features;

/// <summary>The last request that failed on this coordinator and then succeeded on another one.</summary>
public sealed record ContradictionView(DateTimeOffset At, string Kind, string Level, int Required, int Alive, string By);
