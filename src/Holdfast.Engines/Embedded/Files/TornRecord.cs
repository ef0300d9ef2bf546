using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>The last record of a log, whose end never reached the disk. RocksDB takes its zeros for damage.</summary>
/// <param name="Path">The log.</param>
/// <param name="At">Where the record begins.</param>
internal sealed record TornRecord(string Path, long At)
{
    /// <summary>Shortens the log to the records before this one. Returns the bytes that it has lost.</summary>
    /// <exception cref="IOException">The log cannot be written.</exception>
    public byte[] Cut()
    {
        using FileStream log = new(Path, FileMode.Open, FileAccess.ReadWrite);
        byte[] cut = new byte[log.Length - At];
        log.Position = At;
        log.ReadExactly(cut);
        log.SetLength(At);
        Platform.Current.SyncFile(log);
        return cut;
    }
}
