namespace Holdfast.Values.Paging;

/// <summary>Reads the stored pages of one collection.</summary>
internal interface IPageSource
{
    /// <summary>Returns the page with each number, in one round trip. A missing page is empty. The caller checks the stamps.</summary>
    ValueTask<ReadOnlyMemory<byte>[]> ReadAsync(IReadOnlyList<PageAddress> addresses);
}
