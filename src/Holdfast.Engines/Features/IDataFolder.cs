namespace Holdfast.Engines.Features;

/// <summary>
/// The sessions are in a folder that one server owns. The server notes its Unix socket there, so that <c>--data</c> alone
/// leads a command to it.
/// </summary>
public interface IDataFolder
{
    /// <summary>The absolute path without links, which is the same for the server and for a command.</summary>
    string Folder { get; }

    /// <summary>The file with the note, for messages.</summary>
    string SocketNote { get; }

    /// <summary>The file in the folder that has a secret for listing; null if there is none.</summary>
    string? OwnSecret { get; }

    /// <summary>The store must be open.</summary>
    /// <param name="socket">Null if the server has none.</param>
    /// <exception cref="IOException">The note cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The note cannot be written.</exception>
    void NoteSocket(string? socket);

    /// <summary>The socket of the last server that had the folder; null without a valid note.</summary>
    /// <exception cref="IOException">The note cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the note.</exception>
    string? ReadSocket();
}
