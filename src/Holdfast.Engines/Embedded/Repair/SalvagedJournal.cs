using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>All that can be read of the journal, and that the table files may lack. It changes no file.</summary>
internal sealed class SalvagedJournal(string path) : IDisposable
{
    private readonly LogFile[] _files =
    [
        .. Enumerable
            .Range(0, 2)
            .Select(number => new LogFile(new JournalFolder(path).FileOf(number)))
            .OrderBy(file => file.Number),
    ];
    private readonly JournalSeal? _seal = AtomicFile.IsThere(path) ? JournalSeal.Find(path) : null;
    private DateTimeOffset? _reached;

    public List<Damage> Findings { get; } = [];

    /// <summary>The older one first.</summary>
    public List<Generation> Generations { get; } = [];

    /// <inheritdoc cref="JournalHeader.SurelyMerged"/>
    public long SurelyMerged => Math.Max(0, _files[1].Header?.SurelyMerged ?? _files[1].Number - 2);

    public void Read(SalvagedDatabase database)
    {
        long merged = Math.Max(database.Merged, SurelyMerged);
        _reached = database.WrittenUpTo;
        foreach (LogFile file in _files.Where(file => file.Number >= 0))
        {
            Read(file, merged, database.HasLoss);
        }

        // Without a seal, only the other file can prove that a file was no longer in use.
        long newest = _files[1].Number;
        bool lacksOlder = newest > merged + 1 && _files[0].Number != newest - 1;
        bool lacksNewer =
            newest <= merged
            || _seal?.Generation > newest
            || (_files[0].Number != newest - 1 && !lacksOlder && _seal?.Generation != newest);
        Period? loss = lacksOlder || lacksNewer ? new(lacksOlder ? database.WrittenUpTo : _reached, null) : null;
        Findings.AddRange(
            _files
                .Where(file => file.Number < 0)
                .Select(file => new Damage(file.Path, "the file is missing, or nothing in it can be read", loss))
        );
        if (_files[0].Number >= 0 && (loss is not null || (Findings.Count == 0 && IsRefused(merged))))
        {
            Findings.Add(
                new(
                    path,
                    "its files are not from the same time as the rest of the store",
                    loss ?? new(database.WrittenUpTo, null)
                )
            );
        }
    }

    public void Dispose() => Generations.ForEach(generation => generation.Dispose());

    private void Read(LogFile file, long merged, bool tablesHaveLoss)
    {
        if (file.Header?.Generation != file.Number)
        {
            Findings.Add(new(file.Path, "its header is damaged"));
        }

        long? knownEnd =
            _files[1].Header is { PreviousEnd: > 0 and not JournalHeader.PreviousIsMerged } next
            && next.Generation == file.Number + 1
                ? next.PreviousEnd
            : _seal?.Generation == file.Number ? _seal.Value.End
            : null;
        using MemoryStream stream = new(file.Bytes);
        JournalCheck check = JournalCheck.Of(stream, file.Number, knownEnd ?? long.MaxValue);
        bool isWhole = check.Damage is null && check.End >= (knownEnd ?? 0);

        // A merged generation can replace what a table file has lost. But a part of it could undo the logouts of the other part.
        if (file.Number <= merged && !(tablesHaveLoss && file.Number == merged && isWhole && knownEnd is not null))
        {
            return;
        }

        Generations.Add(new(file.Number));
        FrameSalvage frames = new(Generations[^1], _reached);
        frames.Read(isWhole ? file.Bytes.AsSpan(0, (int)Math.Min(check.End, file.Bytes.Length)) : file.Bytes, knownEnd);
        _reached = frames.Reached;
        if (!isWhole)
        {
            Findings.Add(Describe(file.Path, frames, check));
        }
    }

    private static Damage Describe(string file, FrameSalvage frames, JournalCheck check)
    {
        List<(long At, Period Period)> gaps = frames.Gaps.Count > 0 ? frames.Gaps : [(check.End, new(frames.Reached, null))];
        string more = gaps.Count > 1 ? $", the first of {gaps.Count} places" : "";
        string edits =
            frames.OrphanedEdits > 0 ? $", and with them {frames.OrphanedEdits} later changes of large collections" : "";
        return new(
            file,
            $"writes are damaged or missing at byte {gaps[0].At}{more}{edits}",
            new(gaps[0].Period.From, frames.OrphanedEdits > 0 ? null : gaps[^1].Period.Until)
        );
    }

    /// <summary>A repair must not call a journal whole that a start refuses.</summary>
    private bool IsRefused(long merged)
    {
        try
        {
            new JournalFolder(path).Read(merged, NullLogger.Instance).Dispose();
            return false;
        }
        catch (Exception error) when (error is StoreOpenException || DamagedFile.IsBadBlock(error))
        {
            return true;
        }
    }

    private sealed class LogFile
    {
        public LogFile(string path)
        {
            (Path, Bytes) = (path, DamagedFile.Read(path));
            Header = JournalHeader.Parse(Bytes.AsSpan(0, Math.Min(Bytes.Length, Sector.Bytes)));
            for (int at = 0; at + Sector.Bytes <= Bytes.Length; at += Sector.Bytes)
            {
                ReadOnlySpan<byte> sector = Bytes.AsSpan(at, Sector.Bytes);
                long claimed = Sector.GenerationOf(sector);
                Number = claimed > Number && Sector.StateOf(sector, at, claimed) == SectorState.Written ? claimed : Number;
            }
        }

        public string Path { get; }

        public byte[] Bytes { get; }

        public JournalHeader? Header { get; }

        /// <summary>The newest generation in the file's valid sectors; -1 if no sector is valid.</summary>
        public long Number { get; } = -1;
    }
}
