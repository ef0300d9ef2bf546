namespace Holdfast.Operations;

/// <summary>The backups in <c>backup.path</c>, as clients see them. Thread-safe, and no member blocks.</summary>
public interface IBackgroundBackups
{
    string Folder { get; }

    /// <summary>Completes when <see cref="Activity"/> knows the backups from before the start.</summary>
    Task Recalled { get; }

    BackupActivity Activity { get; }

    /// <summary>Asks for a backup outside the schedule. Returns false if one is under way.</summary>
    bool TryRequest();
}

/// <param name="RunningSince">Null unless a backup is requested or under way.</param>
/// <param name="LastSave">When the newest backup became complete, in seconds since the Unix epoch; 0 without one.</param>
/// <param name="LastDuration">Of the last attempt since the start.</param>
/// <param name="Saves">The backups that were completed since the start.</param>
public readonly record struct BackupActivity(
    DateTimeOffset? RunningSince,
    long LastSave,
    bool HasFailed,
    TimeSpan? LastDuration,
    long Saves
);
