using System.IO.Enumeration;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>
/// The files that a site keeps in the data folder, because that was the folder of its Redis. They do not keep Holdfast from creating a store
/// there, and Holdfast never changes them.
/// </summary>
/// <param name="Named">The paths that the configuration names, such as an <c>aclfile</c>. They can lie anywhere.</param>
/// <param name="Socket">The Unix socket for clients; null for none.</param>
public sealed record SiteFiles(IReadOnlyList<string> Named, string? Socket = null)
{
    /// <summary>These need no configuration, which <c>holdfast restore</c> lacks. <c>claim-volumes.c</c> has the same patterns.</summary>
    private static readonly string[] s_usual =
    [
        "redis*.conf",
        "valkey*.conf",
        "redis*.log*",
        "valkey*.log*",
        "*.acl",
        ".gitkeep",
        ".gitignore",
    ];

    public static SiteFiles Usual { get; } = new([]);

    /// <param name="entry">The full path of a file or a folder directly in the data folder.</param>
    public bool Contains(string entry) =>
        !IsFolderOfStore(entry)
        && !RedisFiles.IsData(entry)
        && (
            s_usual.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(entry), ignoreCase: false))
            || Named
                .Append(Socket)
                .OfType<string>()
                .Select(Path.GetFullPath)
                .Any(path => IsWithin(path, entry) || IsRotated(entry, path))
        );

    /// <summary>Whether clients must pass through a folder to reach the socket.</summary>
    public bool HasSocketIn(string folder) => Socket is not null && IsWithin(Path.GetFullPath(Socket), folder);

    /// <summary>The store deletes or fills these folders, so no file of the site is safe in them.</summary>
    private static bool IsFolderOfStore(string entry) =>
        Path.GetFileName(entry).ToLowerInvariant()
            is DataDirectory.DatabaseName
                or DataDirectory.JournalName
                or "logouts"
                or "db";

    private static bool IsWithin(string path, string entry) =>
        path == entry
        || path.StartsWith(Path.TrimEndingDirectorySeparator(entry) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    /// <summary>logrotate appends a number or a date to the name of a log.</summary>
    private static bool IsRotated(string entry, string path) =>
        entry.StartsWith(path, StringComparison.Ordinal) && entry[path.Length..] is ['.' or '-', >= '0' and <= '9', ..];
}
