using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The generation that takes the writes, and the one before it. RocksDB has all that is older. This owns a reference to each.</summary>
internal sealed class Generations(Generation active, Generation previous) : SharedResource
{
    public Generation Active => active;

    public Generation Previous => previous;

    /// <summary>The record that decides about a key; null if RocksDB does.</summary>
    /// <param name="count">So many records of the active generation are seen.</param>
    public JournalRecord? Find(ReadOnlySpan<byte> key, int count) =>
        active.Find(key, count) ?? previous.Find(key, previous.Count);

    protected override void Release()
    {
        active.Dispose();
        previous.Dispose();
    }
}
