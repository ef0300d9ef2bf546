namespace Holdfast.Values.Paging;

/// <summary>Reads the stored pages of one collection.</summary>
public interface IPageSource
{
    /// <summary>Returns the page at each address. It throws if one is missing, or has another stamp.</summary>
    ValueTask<ReadOnlyMemory<byte>[]> ReadAsync(IReadOnlyList<PageAddress> addresses);
}
