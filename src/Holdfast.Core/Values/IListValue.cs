namespace Holdfast.Values;

public interface IListValue : ICollectionValue
{
    /// <summary>The result is valid until the next edit.</summary>
    ValueTask<IEnumerable<ReadOnlyMemory<byte>>> ReadAsync(Ranks ranks);

    /// <inheritdoc cref="ListValue.IndexesOf"/>
    IAsyncEnumerable<int> FindAsync(ReadOnlyMemory<byte> element, Side from, long searched = long.MaxValue);

    ValueTask ReplaceAsync(int index, ReadOnlyMemory<byte> element);

    /// <inheritdoc cref="ListValue.Insert"/>
    ValueTask InsertAsync(int index, ReadOnlyMemory<byte> element);

    /// <inheritdoc cref="ListValue.Remove"/>
    ValueTask<int> RemoveAsync(ReadOnlyMemory<byte> element, Side from, int most);

    /// <inheritdoc cref="ListValue.Trim"/>
    ValueTask TrimAsync(Ranks kept);

    ValueTask PushAsync(Side side, ReadOnlyMemory<byte> element) => InsertAsync(side == Side.Left ? 0 : Count, element);

    /// <summary>Removes so many elements at most, and returns them in the order in which they leave.</summary>
    async ValueTask<ReadOnlyMemory<byte>[]> PopAsync(Side side, long most)
    {
        var (all, count) = (new Ranks(0, Count), Math.Min(most, Count));
        var elements = await ReadAsync(all.Page(skipped: 0, count, side));
        ReadOnlyMemory<byte>[] popped = [.. side == Side.Left ? elements : elements.Reverse()];
        await TrimAsync(all.Page(skipped: count, limit: -1, side));
        return popped;
    }
}
