using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>The items of a list, set or hash, from their read to their write. A key without an entry has none.</summary>
/// <param name="EndsAtMs">The end that a write keeps; 0 for never.</param>
internal sealed record Collection(Call Call, SessionKey Key, EntryKind Kind, List<ReadOnlyMemory<byte>> Items, long EndsAtMs)
{
    public bool IsMissing { get; } = Items.Count == 0;

    public static async ValueTask<Collection> ReadAsync(Call call, SessionKey key, EntryKind kind)
    {
        var item = await call.Transaction.ReadAsync(key);
        var items = item switch
        {
            null => [],
            { Kind: EntryKind.Bytes } when kind == EntryKind.Hash => DistributedCacheText.Unpack(item.Bytes),
            _ => item.Kind == kind ? PackedItems.Unpack(item.Bytes) : null,
        };
        return new(call, key, kind, items ?? throw Errors.WrongKind(), item?.EndsAtMs ?? 0);
    }

    /// <summary>Writes these items in place of those that were read. Without items, the key is deleted, also if it seemed missing.</summary>
    public async ValueTask WriteAsync(IReadOnlyCollection<ReadOnlyMemory<byte>> items)
    {
        if (items.Count == 0)
        {
            await Call.Transaction.DeleteAsync(Key);
        }
        else if (
            Kind == EntryKind.Hash
            && items is IReadOnlyList<ReadOnlyMemory<byte>> fields
            && DistributedCacheText.Fits(fields)
        )
        {
            Call.Transaction.Put(Key, EntryKind.Bytes, DistributedCacheText.Pack(fields), EndsAtMs);
        }
        else
        {
            var size = PackedItems.SizeOf(items);
            Call.Transaction.CheckValueSize(size);
            Call.Transaction.Put(Key, Kind, PackedItems.Pack(items, size), EndsAtMs);
        }
    }

    /// <summary>Writes <see cref="Items"/>, which the caller has changed.</summary>
    public ValueTask WriteAsync() => WriteAsync(Items);
}
