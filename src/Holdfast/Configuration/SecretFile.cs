namespace Holdfast.Configuration;

/// <summary>A file with a secret that may be rotated while Holdfast runs. Thread-safe.</summary>
internal sealed class SecretFile
{
    private readonly string _path;
    private volatile string _last;

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public SecretFile(string path) => (_path, _last) = (path, ReadText(path));

    public string Path => _path;

    /// <summary>What an editor or a shell may have added unnoticed; null if there is nothing of the kind.</summary>
    public string? Oddity =>
        _last switch
        {
            [.., var last] when char.IsWhiteSpace(last) => "ends with a space or a tab",
            [var first, ..] when char.IsWhiteSpace(first) => "begins with a space, a tab or an empty line",
            _ when _last.Contains('\n', StringComparison.Ordinal) => "has several lines",
            _ => null,
        };

    /// <summary>The secret as it was last read.</summary>
    public string Last => _last;

    /// <summary>Reads the file again. A rotation can leave it missing or empty for a moment, and then the last secret holds.</summary>
    public string Read()
    {
        try
        {
            return ReadText(_path) is { Length: > 0 } text ? _last = text : _last;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return _last;
        }
    }

    private static string ReadText(string path) => File.ReadAllText(path).TrimEnd('\r', '\n');
}
