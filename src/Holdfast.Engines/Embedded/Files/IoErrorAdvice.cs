using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>
/// Finds the remedy for I/O errors that do not mean damaged data. With a full disk, for example, an operator must not restore an old
/// backup. Errors are recognised by the texts of strerror(3), which RocksDB and .NET both use.
/// </summary>
/// <remarks>An unknown error counts as damage. Each remedy must work on a plain host, under systemd and for a container.</remarks>
internal static class IoErrorAdvice
{
    private static readonly (string Words, string Remedy)[] Known =
    [
        ("No space left on device", "Its file system is full: make room (df -h and df -i say where it stands) and start again."),
        ("Disk quota exceeded", "The quota of the user who runs Holdfast is used up: make room or raise it, and start again."),
        ("File too large", "The process may write no larger file: raise its limit (ulimit -f, LimitFSIZE=, or --ulimit fsize for a container) and start again."),
        ("Read-only file system", "The folder is mounted read-only. In a container, mount a volume there, without ':ro' or 'readOnly: true'. "
            + "Under systemd, add the folder to ReadWritePaths=. If it was writable before, look for an error of the disk in the host's dmesg."),
        ("Permission denied", "The user who runs Holdfast must own the folder and all that is in it (chown -R). "
            + "For a container, change the owner on the host, or set fsGroup. Holdfast's image runs as user 1654."),
        ("Operation not permitted", "The user who runs Holdfast must own the folder and all that is in it, and nothing in it may be immutable (lsattr)."),
        ("Too many open files", "Allow the process more open files (ulimit -n, LimitNOFILE=, or --ulimit nofile for a container); a store needs some two thousand."),
        ("Cannot allocate memory", "The machine, or the group of processes, has no memory left: free some and start again."),
        ("Input/output error", "The disk does not answer as it should (the host's dmesg says more). Keep a copy of the folder before anything else is tried. "
            + "If only some blocks are bad, 'holdfast repair' saves the rest."),
        ("Stale file handle", "The file system went away under the process: mount it again and start again."),
        ("Transport endpoint is not connected", "The file system went away: mount it again and start again."),
        ("Resource temporarily unavailable", "Another process holds the database: end it and start again."),
        ("No locks available", "Another process holds the database, or its file system has no locks: one process at a time may open a store."),
    ];

    /// <summary>Returns the remedy for an I/O error in the message, or null if the message has no known error.</summary>
    public static string? RemedyFor(string message) =>
        Platform.Current.Hints.IoErrors.Concat(Known).FirstOrDefault(known => message.Contains(known.Words, StringComparison.Ordinal)).Remedy;
}
