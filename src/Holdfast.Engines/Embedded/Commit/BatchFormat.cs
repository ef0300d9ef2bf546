using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>The format that the entries of one <see cref="CommitBatch"/> need. Only the commit thread uses this class.</summary>
internal sealed class BatchFormat(FormatFile file)
{
    /// <summary>0 if any format will do.</summary>
    private int _needed;

    public void Need(int format) => _needed = Math.Max(_needed, format);

    /// <summary>True for a database that cannot have entries yet. An older version would not understand the record of its delete.</summary>
    public bool Excludes(SessionKey id) =>
        !file.IsExtended && _needed < FormatFile.Extended && new KeyRange(Databases.DatabaseOf(id.Utf8.Span)).IsHigh;

    /// <summary>Call this before the journal gets the records, so that an older version refuses the store. Returns a new format, or null.</summary>
    /// <exception cref="IOException">The format cannot be written.</exception>
    public int? ExtendIfNeeded()
    {
        if (_needed < FormatFile.Extended || _needed <= file.Current)
        {
            return null;
        }

        file.Write(FormatFile.AddJournalTo(_needed));
        return file.Current;
    }

    public void Clear() => _needed = 0;
}
