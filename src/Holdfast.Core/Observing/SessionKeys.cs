namespace Holdfast.Observing;

/// <summary>Keys that Holdfast takes for sessions.</summary>
/// <param name="Pattern">Their common start and a <c>*</c>. It has no id.</param>
/// <param name="Basis"><c>setting</c>, <c>certain</c> for the default keys of a framework, or <c>likely</c> for a guess.</param>
internal sealed record SessionKeys(int Database, string Pattern, long InUse, string Basis)
{
    /// <summary>A sentence with the setting that would name these keys; null if they need none.</summary>
    public string? Suggestion { get; init; }
}
