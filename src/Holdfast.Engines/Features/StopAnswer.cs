namespace Holdfast.Engines.Features;

/// <param name="Reason">One sentence for the operator, without the verdict.</param>
public sealed record StopAnswer(StopVerdict Verdict, string Reason)
{
    /// <summary>Problems that an operator should know about, but that do not forbid a restart.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
