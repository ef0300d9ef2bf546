namespace Holdfast.Storage;

/// <summary>A feature of a plain <see cref="IEntryStore"/>, which has no commit that checks one key and writes another.</summary>
public interface IBackdatedWrites
{
    /// <summary>Stores an entry as if that had happened at an earlier time. So each write or delete since that time stays in force.</summary>
    /// <param name="put">The key and its entry. Its condition does not count.</param>
    /// <param name="writtenAtMs">The earlier time, in milliseconds since the Unix epoch.</param>
    /// <param name="cancellationToken">Gives up.</param>
    ValueTask<WriteResult> PutAsOfAsync(Change put, long writtenAtMs, CancellationToken cancellationToken);
}
