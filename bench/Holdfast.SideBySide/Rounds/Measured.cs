namespace Holdfast.SideBySide.Rounds;

/// <summary>The rounds of one load, under the title that a page gives it.</summary>
internal sealed record Measured(string Title, PairedRounds Rounds);
