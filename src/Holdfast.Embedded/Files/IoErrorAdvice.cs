using Holdfast.Systems;

namespace Holdfast.Embedded.Files;

/// <summary>
/// Finds the remedy for I/O errors that do not mean damaged data. With a full disk, for example, an operator must not restore an old
/// backup. Errors are recognised by the texts of strerror(3), which RocksDB and .NET both use.
/// </summary>
/// <remarks>An unknown error counts as damage.</remarks>
internal static class IoErrorAdvice
{
    private static readonly (string Words, string Remedy)[] Known =
    [
        ("No space left on device", "Its file system is full: make room (df -h and df -i say where it stands) and start again."),
        ("Disk quota exceeded", "The quota of the user who runs Holdfast is used up: make room or raise it, and start again."),
        ("File too large", "The process may write no larger file: raise its limit (ulimit -f, LimitFSIZE=) and start again."),
        ("Read-only file system", "The file system is mounted read-only; after an error of the disk Linux does that by itself (dmesg says so). Mount it writable and start again."),
        ("Permission denied", "The user who runs Holdfast must own the folder and all that is in it (chown -R)."),
        ("Operation not permitted", "The user who runs Holdfast must own the folder and all that is in it, and nothing in it may be immutable (lsattr)."),
        ("Too many open files", "Allow the process more open files (ulimit -n, LimitNOFILE=); a store needs some two thousand."),
        ("Cannot allocate memory", "The machine, or the group of processes, has no memory left: free some and start again."),
        ("Input/output error", "The disk does not answer as it should (dmesg says more). Keep a copy of the folder before anything else is tried. "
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
