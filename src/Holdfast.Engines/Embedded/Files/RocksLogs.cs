using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>Checks the logs of a database before RocksDB reads them.</summary>
internal static class RocksLogs
{
    /// <summary>
    /// The manifest is a log: if RocksDB drops one of its records, a file of sessions is lost. Drops a torn last record, and refuses all
    /// other damage.
    /// </summary>
    /// <param name="hasOwnLog">True for a format without the journal. Its write-ahead logs are checked too.</param>
    /// <param name="checkMore">Runs without the torn records. If it throws, they are put back.</param>
    /// <exception cref="StoreOpenException">Something is damaged or missing; nothing was dropped.</exception>
    public static void Check(string database, bool hasOwnLog, ILogger logger, Action? checkMore = null)
    {
        string pointer = Path.Combine(database, "CURRENT");
        if (!AtomicFile.IsThere(pointer))
        {
            throw new StoreOpenException(
                $"{database}: CURRENT is missing, so the database cannot be opened without losing data. "
                    + $"Nothing was changed. {StoreDamage.Remedy}"
            );
        }

        // Where there is no manifest of that name, RocksDB refuses.
        string current = File.ReadAllText(pointer).TrimEnd('\n');
        IEnumerable<string> manifests = Directory
            .EnumerateFiles(database, "MANIFEST-*")
            .Where(file => Path.GetFileName(file) == current);
        string[] logs = hasOwnLog
            ? [.. Directory.GetFiles(database, "*.log").OrderBy(log => log.Length).ThenBy(log => log, StringComparer.Ordinal)]
            : [];
        string[] beforeLaterRecords = logs[..Math.Max(0, Array.FindLastIndex(logs, log => !WalVerifier.IsBlank(log)))];
        List<TornRecord> torn = [];
        foreach (string log in logs.Concat(manifests))
        {
            LogCheck check = WalVerifier.Check(log);
            if (check.TornAt is { } at && !beforeLaterRecords.Contains(log))
            {
                torn.Add(new TornRecord(log, at));
            }
            else if (check.Damage is { } damage)
            {
                throw StoreDamage.Of(log, damage);
            }
        }

        // Only now, because a refusal changes nothing.
        List<byte[]> cut = torn.ConvertAll(record => record.Cut());
        try
        {
            checkMore?.Invoke();
        }
        catch
        {
            torn.Zip(cut).ToList().ForEach(pair => File.AppendAllBytes(pair.First.Path, pair.Second));
            throw;
        }

        torn.Zip(cut)
            .ToList()
            .ForEach(pair => EmbeddedLog.TornRecordDropped(logger, pair.First.Path, pair.Second.Length, pair.First.At));
    }
}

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
