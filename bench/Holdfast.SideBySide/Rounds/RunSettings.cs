namespace Holdfast.SideBySide.Rounds;

/// <summary>How often and how long each contestant is measured.</summary>
internal sealed record RunSettings(int Rounds, TimeSpan RoundLength);
