using Holdfast.Operations;

namespace Holdfast.Engines.Features;

/// <summary>The engine copies its open store to a folder while it serves: <c>holdfast backup</c> and <c>backup.path</c>.</summary>
public interface IBackup
{
    /// <summary>Makes the scheduled backups until the token is cancelled; null without a schedule. The store must be open.</summary>
    Func<CancellationToken, Task>? ScheduleLoop { get; }

    /// <summary>The backups of <see cref="ScheduleLoop"/>; null without a schedule. The store must be open.</summary>
    IBackgroundBackups? Background => null;

    /// <summary>Returns false if another backup is running, also a scheduled one.</summary>
    /// <param name="directory">An absolute path that is absent or empty.</param>
    /// <param name="report">Must not block.</param>
    /// <exception cref="IOException">The message explains the cause to an operator.</exception>
    Task<bool> TryBackUpAsync(string directory, Action<CopyProgress> report, CancellationToken cancellationToken);

    /// <summary>What a restore needs beside the backup; null for nothing.</summary>
    string? Note => null;
}

/// <summary>How far a backup or a restore is.</summary>
public sealed record CopyProgress(long BytesDone, long BytesTotal);
