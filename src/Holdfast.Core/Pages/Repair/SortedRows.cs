using Holdfast.Values.Paging;

namespace Holdfast.Pages.Repair;

/// <summary>Hands rows on in sorted runs, so that a tree does not rewrite a page for each. Rows with one key keep their order.</summary>
internal sealed class SortedRows(Func<Row, Task> take)
{
    private const int BytesPerRun = 16 * 1024 * 1024;

    /// <summary>Two arrays, and their places in the list and in the sort.</summary>
    private const int BytesPerRow = 128;

    private static readonly Comparer<Row> s_byKey = Comparer<Row>.Create(
        (one, other) => one.Key.Span.SequenceCompareTo(other.Key.Span)
    );

    private readonly List<Row> _rows = [];
    private long _bytes;

    public Task AddAsync(Row row)
    {
        _rows.Add(new(row.Key.ToArray(), row.Value.ToArray())); // a slice would keep its whole page
        _bytes += BytesPerRow + row.Bytes;
        return _bytes < BytesPerRun ? Task.CompletedTask : FlushAsync();
    }

    public async Task FlushAsync()
    {
        foreach (var row in _rows.Order(s_byKey))
        {
            await take(row);
        }

        _rows.Clear();
        _bytes = 0;
    }
}
