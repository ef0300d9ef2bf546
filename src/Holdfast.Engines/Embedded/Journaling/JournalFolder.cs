using Holdfast.Engines.Embedded.Files;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The two files of the journal, which the generations use in turn. Its methods throw <see cref="IOException"/>.</summary>
internal sealed class JournalFolder(string path)
{
    private const int BufferBytes = 256 * 1024;

    public string FileOf(long generation) => Path.Combine(path, $"{generation % 2}.log");

    /// <summary>Replaces the file of a generation by a new one without frames. A file that has failed may have lost its blocks.</summary>
    public void Renew(long generation)
    {
        AtomicFile.MakePrivateFolder(path);
        AtomicFile.Write(FileOf(generation), new JournalHeader(generation, PreviousEnd: 0).ToPage());
    }

    /// <summary>Appends zeros to the file of a generation, up to a size or until the disk is full.</summary>
    public void Extend(long generation, long bytes)
    {
        try
        {
            using FileStream file = Open(generation);
            byte[] zeros = new byte[Sector.PageBytes];
            for (file.Position = file.Length; file.Position + zeros.Length <= bytes; )
            {
                file.Write(zeros);
            }

            Platform.Current.SyncFile(file);
        }
        catch (IOException error) when (error.IsNoSpace())
        {
            // The file keeps what it has got.
        }
    }

    /// <summary>Shortens the file of a generation. Returns false if it is that short already, or cannot be changed.</summary>
    public bool TryCut(long generation, long end)
    {
        try
        {
            using FileStream file = Open(generation);
            if (file.Length <= end)
            {
                return false;
            }

            file.SetLength(end);
            Platform.Current.SyncFile(file); // some file systems reuse space only after that
            Platform.Current.CommitFreedSpace(path);
            return true;
        }
        catch (Exception error) when (error.IsDiskError() || error is StoreOpenException)
        {
            return false;
        }
    }

    /// <summary>
    /// Gives both files a size that no file in use has. Frames overwrite old bytes, and rsync skips a file with the same size and the same
    /// second of change. The added sector is a hole, which needs no space.
    /// </summary>
    public void MarkAsStopped()
    {
        for (int number = 0; number < 2; number++)
        {
            try
            {
                using FileStream file = Open(number);
                file.SetLength(Sector.RoundUpToPage(file.Length) + Sector.Bytes);
            }
            catch (Exception error) when (error is StoreOpenException or ArgumentOutOfRangeException) // gone, or at the size limit
            {
                throw new IOException(error.Message, error);
            }
        }
    }

    public void Seal(JournalSeal seal) => seal.Write(path);

    public void NoteTombstones(long generation, long endMs) => TombstoneNote.Write(path, generation, endMs);

    /// <inheritdoc cref="TombstoneNote.Find"/>
    public long? FindTombstoneEnd(long generation) => TombstoneNote.Find(path, generation);

    public void Unseal()
    {
        JournalSeal.RemoveAll(path);
        TombstoneNote.RemoveAll(path);
    }

    /// <summary>The last generation that RocksDB must have had when these files began. To merge later ones again does no harm.</summary>
    public long FindSurelyMerged()
    {
        JournalHeader newest = new[] { ReadHeader(0), ReadHeader(1) }.MaxBy(header => header.Generation);
        return newest.SurelyMerged;
    }

    /// <summary>Reads the one or two generations that RocksDB lacks. Leaves out torn writes, and changes no file.</summary>
    /// <param name="merged">The last generation that RocksDB has.</param>
    /// <exception cref="StoreOpenException">A file is damaged or missing, or does not fit RocksDB.</exception>
    public Generations Read(long merged, ILogger logger)
    {
        (JournalHeader first, JournalHeader second) = (ReadHeader(merged + 1), ReadHeader(merged + 2));
        bool follows = second.Generation == merged + 2 && second.PreviousEnd != JournalHeader.PreviousIsMerged;
        if (first.Generation != merged + 1 || !(follows || second.Generation == merged))
        {
            throw StoreDamage.Of(
                path,
                $"the table files end with part {merged} of the journal, and these files do not go on from there"
            );
        }

        JournalSeal? seal = JournalSeal.Find(path);
        if (seal?.Generation > Math.Max(first.Generation, second.Generation))
        {
            throw seal.Value.Refuse(FileOf(seal.Value.Generation));
        }

        Sync(merged + 1);
        Sync(merged + 2);
        if (second.Generation == merged)
        {
            return new(Read(merged + 1, syncedEnd: 0, seal, logger), new Generation(merged));
        }

        Generation previous = Read(merged + 1, second.PreviousEnd, seal, logger);
        return new(Read(merged + 2, syncedEnd: 0, seal, logger), previous);
    }

    /// <summary>A killed process can leave writes that only the page cache has. Nothing may be served or merged that a power cut would undo.</summary>
    private void Sync(long generation)
    {
        try
        {
            using FileStream file = Open(generation);
            Platform.Current.SyncFile(file);
            AtomicFile.SyncFolder(path);
        }
        catch (IOException error) when (error.IsNoSpace())
        {
            // A full disk keeps nobody from a session.
        }
    }

    private JournalHeader ReadHeader(long generation)
    {
        using FileStream file = Open(generation);
        Span<byte> sector = stackalloc byte[Sector.Bytes];
        return JournalHeader.Parse(sector[..file.ReadAtLeast(sector, Sector.Bytes, throwOnEndOfStream: false)])
            ?? throw StoreDamage.Of(file.Name, "a damaged header");
    }

    /// <param name="syncedEnd">Where the generation ends, as the next file says; 0 if it does not.</param>
    private Generation Read(long number, long syncedEnd, JournalSeal? seal, ILogger logger)
    {
        using FileStream file = Open(number);
        long? sealedEnd = seal?.Generation == number ? seal.Value.End : null;
        JournalCheck check = JournalCheck.Of(file, number, sealedEnd ?? (syncedEnd > 0 ? syncedEnd : long.MaxValue));
        if (check.Damage is not null || check.End < syncedEnd)
        {
            throw StoreDamage.Of(file.Name, check.Damage ?? $"a lost write at byte {check.End}, before a later file");
        }

        if (check.End < sealedEnd)
        {
            throw seal!.Value.Refuse(file.Name);
        }

        if (check.UnusedDamageAt is { } position)
        {
            EmbeddedLog.UnusedSpaceDamaged(logger, file.Name, position);
        }

        if (check.TornBytes > 0)
        {
            EmbeddedLog.TornRecordDropped(logger, file.Name, check.TornBytes, check.End);
        }

        Generation generation = new(number) { FileEnd = check.End };
        new FrameReader(file).ReadInto(generation, check.End);
        return generation;
    }

    private FileStream Open(long generation)
    {
        try
        {
            return new FileStream(FileOf(generation), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, BufferBytes);
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw StoreDamage.Of(FileOf(generation), "the file is missing", error);
        }
    }
}
