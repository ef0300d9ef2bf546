namespace Holdfast.Values;

public interface IHashValue : INamedItems<HashValue>
{
    /// <inheritdoc cref="HashValue.SetAll"/>
    ValueTask<int> SetAsync(IReadOnlyList<ReadOnlyMemory<byte>> items);

    /// <inheritdoc cref="Ranks.Draw" path="/param"/>
    ValueTask<(ReadOnlyMemory<byte> Field, ReadOnlyMemory<byte> Value)[]> DrawAsync(long count);
}
