namespace Holdfast.Engines.Embedded.Repair;

/// <summary>Decides which rows a flush of a database has deleted, where RocksDB cannot. This class does no I/O.</summary>
/// <remarks>
/// A compaction copies a flush whole into each of its output files, and only the manifest limits each copy to its file's keys. When
/// one of those files reaches the last level, its rows get the sequence number 0. They then look older than the other copies.
/// </remarks>
internal sealed class SalvagedFlushes
{
    private readonly List<Flush> _flushes = [];

    /// <summary>If not, <see cref="Deletes"/> never returns null.</summary>
    public bool LacksBounds => _flushes.Exists(flush => !flush.HasExactBounds);

    /// <summary>Adds a flush that no compaction has split.</summary>
    public void Add(Row flush) => _flushes.Add(new(flush, new(flush, flush with { Key = flush.Value }), HasExactBounds: true));

    /// <param name="listed">The bounds in the manifest; null if they are lost.</param>
    public void Add(SalvagedTable table, TableBounds? listed)
    {
        foreach (Row flush in table.Flushes)
        {
            if (listed is null && table.IsFromMemory)
            {
                Add(flush);
            }
            else
            {
                _flushes.Add(new(flush, listed ?? table.BoundsOfRows, HasExactBounds: listed is not null));
            }
        }
    }

    /// <summary>Returns null if only the lost manifest could tell.</summary>
    public bool? Deletes(Row row)
    {
        bool? deletes = false;
        foreach (Flush flush in _flushes.Where(flush => flush.Row.Covers(row)))
        {
            // The flush held for its whole range until its file was written, and so for all earlier files.
            if (row.Sequence > 0 || flush.Bounds?.Contains(row) is true || (!flush.HasExactBounds && row.File < flush.Row.File))
            {
                return true;
            }

            deletes = flush.HasExactBounds ? deletes : null;
        }

        return deletes;
    }

    /// <param name="HasExactBounds">False if the flush may reach beyond its bounds.</param>
    private sealed record Flush(Row Row, TableBounds? Bounds, bool HasExactBounds);
}
