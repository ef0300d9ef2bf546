namespace Holdfast.Storage.Systems;

/// <summary>The parts of messages that name commands or rules of a system.</summary>
public sealed record Hints
{
    /// <summary>The command that runs curl.</summary>
    public required string Curl { get; init; }

    /// <summary>Encloses an argument in the system's shells.</summary>
    public required char Quote { get; init; }

    /// <summary>A command that shows which programs listen on which ports.</summary>
    public required string ListPorts { get; init; }

    /// <summary>Why the system forbids a port.</summary>
    public required string ForbiddenPort { get; init; }

    /// <summary>What to do if the admin socket denies access.</summary>
    public required string SocketPermission { get; init; }

    /// <summary>What to do about a folder that other accounts can read.</summary>
    public required Func<string, string> CloseFolder { get; init; }

    /// <summary>Words of I/O errors that need another remedy than on Linux, or that Linux does not have.</summary>
    public IReadOnlyList<(string Words, string Remedy)> IoErrors { get; init; } = [];
}
