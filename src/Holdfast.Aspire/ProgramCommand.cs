namespace Holdfast.Aspire;

/// <summary>How Holdfast is started.</summary>
/// <param name="Arguments">They stand before those of Holdfast.</param>
internal sealed record ProgramCommand(string Program, params IReadOnlyList<string> Arguments);
