namespace Holdfast.Storage;

/// <summary>A feature of a store that cannot commit a <see cref="ChangeKind.Flush"/>: it empties its whole table instead.</summary>
public interface ITruncation
{
    /// <summary>Removes all entries, also those of the service itself. After a failure, the reason says whether some may be gone.</summary>
    Task<WriteResult> TruncateAsync();

    /// <summary>Whether any instance has truncated the table lately; null if the storage does not answer.</summary>
    /// <param name="time">How far to look back. A few seconds more may count too.</param>
    /// <param name="cancellationToken">Gives up.</param>
    Task<bool?> WasTruncatedWithinAsync(TimeSpan time, CancellationToken cancellationToken);
}
