namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>How one coordinator knows a prepared statement.</summary>
/// <param name="id">Its id.</param>
/// <param name="resultMetadataId">v5: the id of the result's metadata. Null in v4.</param>
/// <param name="resultColumns">How many columns its rows have; 0 for a statement without rows.</param>
internal sealed class PreparedStatement(byte[] id, byte[]? resultMetadataId, int resultColumns)
{
    /// <summary>An id that no coordinator knows. It answers Unprepared, and the client prepares the statement as after a restart.</summary>
    public static PreparedStatement Unknown => new(new byte[16], new byte[16], resultColumns: 0);

    public byte[] Id { get; } = id;

    public byte[]? ResultMetadataId { get; private set; } = resultMetadataId;

    public int ResultColumns { get; private set; } = resultColumns;

    /// <summary>v5: the table has changed, and the response has the new metadata.</summary>
    public void Learn(byte[] resultMetadataId, int resultColumns) =>
        (ResultMetadataId, ResultColumns) = (resultMetadataId, resultColumns);
}
