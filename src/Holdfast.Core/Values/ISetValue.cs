namespace Holdfast.Values;

public interface ISetValue : INamedItems<SetValue>
{
    /// <summary>Returns the number of new members.</summary>
    ValueTask<int> AddAsync(IEnumerable<ReadOnlyMemory<byte>> members);

    /// <inheritdoc cref="Ranks.Draw" path="/param"/>
    ValueTask<ReadOnlyMemory<byte>[]> DrawAsync(long count);
}
