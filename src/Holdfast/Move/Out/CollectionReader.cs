using Holdfast.Pages;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Out;

/// <summary>
/// Reads a paged collection in parts, while clients may change it. Each part comes from the root of its moment, as in a scan. Each failure
/// is a <see cref="StoreFailedException"/>.
/// </summary>
/// <remarks>
/// A move cannot send only the changes: pages are overwritten in place, so each commit would have to log its items.
/// </remarks>
internal sealed class CollectionReader(IEntryStore store, SessionKey key, PageLimits limits) : IMemoryMeter
{
    private const int LeavesPerPart = 64;
    private const int MaxPartBytes = 4 * 1024 * 1024;

    /// <summary>After so many stale reads of one part, the reader makes writers wait.</summary>
    private const int LossesWithoutLease = 3;

    private const int LeaseMs = 500;

    private long? _collection;
    private long _cursor;
    private int _partItems;

    /// <summary>True if no client writes. A sorted set then comes in the order of its ranks, which Redis adds faster.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>The version of the first part, and the expiry at the last one.</summary>
    public Entry Root { get; private set; }

    /// <summary>False if the key has lost this collection before the last part.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether all parts are of one version.</summary>
    public bool IsExact { get; private set; } = true;

    /// <summary>The number of items below a root. It reads no page.</summary>
    public int CountOf(EntryKind kind, ReadOnlyMemory<byte> root)
    {
        try
        {
            return new StoredCollection(key, kind, root, new(new PageCalls(store), this, limits)).Value.Count;
        }
        catch (DamagedValueException)
        {
            throw Damaged();
        }
    }

    public async IAsyncEnumerable<CollectionValue> ReadAsync()
    {
        while (!IsComplete && await ReadPartAsync() is { } part)
        {
            if (!part.IsEmpty)
            {
                yield return part;
            }
        }
    }

    void IMemoryMeter.Hold(long bytes) { }

    /// <summary>Items differ in size, so a part of the usual count can be too large.</summary>
    void IMemoryMeter.DemandRoom(long bytes)
    {
        if (bytes > MaxPartBytes && _partItems > 1)
        {
            throw new PartTooLargeException();
        }
    }

    private static StoreFailedException Damaged() =>
        new("a page of a collection is damaged, missing or outdated") { IsDamaged = true };

    private async Task<CollectionValue?> ReadPartAsync()
    {
        long? staleVersion = null;
        for (var (losses, mostItems) = (0, int.MaxValue); ; )
        {
            var hasLease = losses >= LossesWithoutLease && await TryChangeLeaseAsync(ChangeKind.Put, Condition.Absent);
            var read = await store.ReadAsync(key, CancellationToken.None);
            using var value = read.Entry?.Value;
            PageCalls calls = new(store);
            try
            {
                return read.Result.IsOkOrThrow() && read.Entry is { } root && root.Kind.IsPaged()
                    ? await ReadPartAsync(root, calls, mostItems)
                    : null;
            }
            catch (StoreFailedException) when (calls.HasMetStalePage)
            {
                staleVersion = staleVersion == read.Entry!.Value.Version ? throw Damaged() : read.Entry.Value.Version;
                losses++;
            }
            catch (PartTooLargeException)
            {
                mostItems = _partItems / 2;
            }
            catch (DamagedValueException)
            {
                throw Damaged();
            }
            finally
            {
                await (hasLease ? TryChangeLeaseAsync(ChangeKind.Delete, Condition.Always) : Task.CompletedTask);
            }
        }
    }

    private async Task<CollectionValue?> ReadPartAsync(Entry root, PageCalls calls, int mostItems)
    {
        StoredCollection stored = new(key, root.Kind, root.Value.ToMemory().ToArray(), new(calls, this, limits));
        if ((_collection ??= stored.Id) != stored.Id)
        {
            return null;
        }

        _partItems = (int)
            Math.Clamp((long)LeavesPerPart * limits.LeafBytes * stored.Value.Count / stored.Value.TotalSize, 1, mostItems);
        var (part, next) = await (
            stored.Value switch
            {
                IHashValue hash => ScanAsync(hash),
                ISetValue set => ScanAsync(set),
                ISortedSetValue sorted when IsFrozen => ReadRangeAsync(sorted),
                ISortedSetValue sorted => ScanAsync(sorted),
                var list => ReadRangeAsync(list),
            }
        );
        Root = root with { Value = null!, Version = _cursor == 0 ? root.Version : Root.Version };
        (_cursor, IsComplete, IsExact) = (next, next == 0, IsExact && root.Version == Root.Version);
        return part;
    }

    private async Task<(CollectionValue, long)> ScanAsync<TPart>(INamedItems<TPart> items)
        where TPart : CollectionValue => await items.ScanAsync(_cursor, _partItems);

    private async Task<(CollectionValue, long)> ReadRangeAsync(ICollectionValue items)
    {
        var next = _cursor + _partItems;
        var ranks = Ranks.Between(_cursor, next - 1, items);
        CollectionValue part = items is IListValue list
            ? ListValue.Of([.. await list.ReadAsync(ranks)], this)
            : SortedSetValue.Of(await ((ISortedSetValue)items).ReadAsync(ranks, Side.Left), this);
        return (part, next < items.Count ? next : 0);
    }

    /// <summary>The lease only makes the race fair, so the read goes on after a failure.</summary>
    private async Task<bool> TryChangeLeaseAsync(ChangeKind kind, Condition condition)
    {
        Change change = new(kind, PageKeys.Lease(_collection!.Value), condition) { EndsAtMs = store.NowMs + LeaseMs };
        var result = await new RecordStore(store).CommitAsync([change], CancellationToken.None);
        return result.Status == StoreStatus.Ok;
    }

    private sealed class PartTooLargeException : Exception;
}
