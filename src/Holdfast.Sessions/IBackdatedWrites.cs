using System.Buffers;

namespace Holdfast.Sessions;

/// <summary>A feature of a plain <see cref="IEntryStore"/>, in which the write with the latest time wins.</summary>
public interface IBackdatedWrites
{
    /// <summary>Writes a session as if that had happened at an earlier time. So each write or delete since that time stays in force.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="ttl">Its life from now on.</param>
    /// <param name="writtenAtMs">The earlier time, in milliseconds since the Unix epoch.</param>
    /// <param name="cancellationToken">Gives up.</param>
    ValueTask<WriteResult> SetAsOfAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        long writtenAtMs,
        CancellationToken cancellationToken
    );
}
