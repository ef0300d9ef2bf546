using System.Collections.Concurrent;

namespace Holdfast.Engines.Embedded.Renewals;

/// <summary>
/// The renewals for a snapshot of the database. The table forgets a renewal when its entry is replaced, but the snapshot still has that entry.
/// </summary>
internal sealed class PinnedRenewals(RenewalTable table) : IDisposable
{
    private ConcurrentDictionary<long, Renewal>? _removed;

    public Renewal? Find(long writeId) => table.Find(writeId) ?? Volatile.Read(ref _removed)?.GetValueOrDefault(writeId);

    /// <summary>The commit thread calls this before it removes a renewal from the table.</summary>
    public void Keep(Renewal renewal) =>
        LazyInitializer.EnsureInitialized(ref _removed, static () => [])[renewal.WriteId] = renewal;

    public void Dispose() => table.Unpin(this);
}
