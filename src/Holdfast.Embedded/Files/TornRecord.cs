using Holdfast.Systems;
using Microsoft.Extensions.Logging;

namespace Holdfast.Embedded.Files;

/// <summary>The last record of a log, whose end never reached the disk. RocksDB takes its zeros for damage.</summary>
/// <param name="Path">The log.</param>
/// <param name="At">Where the record begins.</param>
internal sealed record TornRecord(string Path, long At)
{
    /// <summary>Shortens the log to the records before this one.</summary>
    /// <exception cref="IOException">The log cannot be written.</exception>
    public void Drop(ILogger logger)
    {
        using FileStream log = new(Path, FileMode.Open, FileAccess.Write);
        long bytes = log.Length - At;
        log.SetLength(At);
        Platform.Current.SyncFile(log);
        Log.TornRecordDropped(logger, Path, bytes, At);
    }
}
