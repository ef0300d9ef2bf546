namespace Holdfast.Aspire;

/// <summary>The environment variable that tells Holdfast where its sessions are.</summary>
/// <param name="Value">A text, or a reference that Aspire resolves at the start.</param>
internal sealed record StorageSetting(string Variable, object Value);
