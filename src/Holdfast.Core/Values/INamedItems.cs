namespace Holdfast.Values;

/// <summary>A collection whose items have names. Commands read a part of it, which is whole in memory. Do not edit a part.</summary>
/// <typeparam name="TPart">The packed form. The defaults are for that form, which is its own part.</typeparam>
public interface INamedItems<TPart> : ICollectionValue
    where TPart : CollectionValue
{
    /// <summary>Returns a part with at least those of the named items that exist.</summary>
    ValueTask<TPart> SelectAsync(IEnumerable<ReadOnlyMemory<byte>> names) => new((TPart)this);

    /// <param name="spareBytes">The memory that the caller is going to need for each item.</param>
    ValueTask<TPart> SelectAllAsync(int spareBytes) => new((TPart)this);

    /// <summary>Returns about so many items, and the next cursor or 0. As in Redis, a small collection returns everything.</summary>
    ValueTask<(TPart Part, long Cursor)> ScanAsync(long cursor, int count) => new(((TPart)this, 0));

    /// <summary>Returns how many of the items were there.</summary>
    ValueTask<int> RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names);
}
