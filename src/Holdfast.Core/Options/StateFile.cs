namespace Holdfast.Options;

/// <summary>One line that outlasts the process, in the folder that systemd gives a unit with <c>StateDirectory=</c>.</summary>
/// <remarks>A program that a developer starts has no such folder, so it remembers nothing that could get in the way.</remarks>
public sealed record StateFile(string Path)
{
    /// <summary>Null without one. The name must show that it is Holdfast's, because a process inherits the variable from any unit.</summary>
    public static string? Folder =>
        Environment.GetEnvironmentVariable("STATE_DIRECTORY")?.Split(':')[0] is { } folder
        && System.IO.Path.GetFileName(folder).StartsWith("holdfast", StringComparison.Ordinal)
            ? folder
            : null;

    /// <summary>Returns null if this process has no folder for its state.</summary>
    public static StateFile? Find(string name) => Folder is { } folder ? new(System.IO.Path.Combine(folder, name)) : null;

    /// <summary>Returns null for a missing or empty file.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the file.</exception>
    public string? Read() => File.Exists(Path) && File.ReadAllText(Path).Trim() is { Length: > 0 } line ? line : null;

    /// <summary>Replaces the line, so that a power cut leaves the old or the new one. Returns null, or why that has failed.</summary>
    public string? TryWrite(string line)
    {
        try
        {
            var draft = $"{Path}.tmp";
            using (var file = File.Create(draft))
            {
                file.Write(System.Text.Encoding.UTF8.GetBytes($"{line}\n"));
                file.Flush(flushToDisk: true);
            }

            File.Move(draft, Path, overwrite: true);
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }
}
