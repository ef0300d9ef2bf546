namespace Holdfast.Options;

/// <summary>A file, and the setting that names it.</summary>
/// <param name="Path">Null if the setting is not given.</param>
public sealed record NamedFile(string Setting, string? Path);
