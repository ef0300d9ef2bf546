namespace Holdfast.Engines.Embedded;

/// <summary>Backups on a schedule.</summary>
public sealed class BackupOptions
{
    /// <summary>Null for no schedule.</summary>
    public string? Path;
    public TimeSpan Interval = TimeSpan.FromDays(1);
    public int Keep = 7;

    /// <summary>Null to count the interval from the last backup.</summary>
    public TimeOfDay? At;
}
