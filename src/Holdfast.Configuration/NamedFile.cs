namespace Holdfast.Configuration;

/// <summary>A file, and the setting that names it.</summary>
/// <param name="Path">Null if the setting is not given.</param>
internal sealed record NamedFile(string Setting, string? Path);
