using Holdfast.Embedded.RocksDb;
using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>A batch whose write to the log has failed. The log may still have it, which shows when the database is reopened.</summary>
/// <param name="effects">Each key that it changes, with the id of its last write; null for a delete.</param>
/// <param name="flushes">Whether it also flushes a database.</param>
internal sealed class FailedBatch(List<(byte[] Key, long? WriteId)> effects, bool flushes)
{
    private volatile Fate _fate;

    private enum Fate
    {
        InDoubt,
        Applied,
        Lost,

        /// <summary>The database could not be read when it had to tell.</summary>
        Unknown,
    }

    /// <summary>Looks for the batch in the reopened database. Call this before any other write.</summary>
    public void Resolve(RocksDatabase reopened)
    {
        try
        {
            // A batch is applied whole or not at all, so one new value proves it. Missing keys do not prove a flush.
            bool canTell = !flushes || effects.Exists(effect => effect.WriteId is not null);
            bool isThere = effects.TrueForAll(effect => FindWriteId(reopened, effect.Key) == effect.WriteId);
            _fate = canTell && isThere ? Fate.Applied : Fate.Lost;
        }
        catch (RocksDbException)
        {
            _fate = Fate.Unknown;
        }
    }

    /// <summary>The result for one of its requests. Thread-safe.</summary>
    /// <param name="ifApplied">The result that the batch had decided for the request.</param>
    public WriteResult ResultOf(WriteResult ifApplied, WriteResult failure) =>
        _fate switch
        {
            Fate.InDoubt => failure.InDoubt(_ => new(ResultOf(ifApplied, failure))),
            Fate.Applied => ifApplied,
            Fate.Lost => failure,
            _ => failure with { IsPermanent = true },
        };

    private static long? FindWriteId(RocksDatabase database, byte[] key)
    {
        using PinnedEntry entry = database.Get(new EntryKey(key, stackalloc byte[EntryKey.DigestBytes]));
        return entry.Bytes.IsEmpty ? null : EntryKey.WriteIdOf(entry.Bytes);
    }
}
