using Holdfast.Embedded.Files;
using Microsoft.Extensions.Logging;

namespace Holdfast.Embedded.Journaling;

/// <summary>The two files of the journal, which the generations use in turn. Its methods throw <see cref="IOException"/>.</summary>
internal sealed class JournalFolder(string path)
{
    private const int ReadBufferBytes = 256 * 1024;

    public string FileOf(long generation) => Path.Combine(path, $"{generation % 2}.log");

    /// <summary>Replaces the file of a generation by a new one without frames. A file that has failed may have lost its blocks.</summary>
    public void Renew(long generation)
    {
        AtomicFile.MakePrivateFolder(path);
        AtomicFile.Write(FileOf(generation), new JournalHeader(generation, PreviousEnd: 0).ToPage());
    }

    /// <summary>Reads the one or two generations that RocksDB lacks. Leaves out torn writes, and changes no file.</summary>
    /// <param name="merged">The last generation that RocksDB has.</param>
    /// <exception cref="StoreOpenException">A file is damaged or missing, or does not fit RocksDB.</exception>
    public Generations Read(long merged, ILogger logger)
    {
        (JournalHeader first, JournalHeader second) = (ReadHeader(merged + 1), ReadHeader(merged + 2));
        if (first.Generation != merged + 1 || (second.Generation != merged && second.Generation != merged + 2))
        {
            throw StoreDamage.Of(
                path,
                $"the journal has the parts {first.Generation} and {second.Generation}, but the table files need part {merged + 1}"
            );
        }

        if (second.Generation == merged)
        {
            return new(Read(merged + 1, syncedEnd: 0, logger), new Generation(merged));
        }

        Generation previous = Read(merged + 1, second.PreviousEnd, logger);
        return new(Read(merged + 2, syncedEnd: 0, logger), previous);
    }

    private JournalHeader ReadHeader(long generation)
    {
        using FileStream file = Open(generation);
        Span<byte> sector = stackalloc byte[Sector.Bytes];
        return JournalHeader.Parse(sector[..file.ReadAtLeast(sector, Sector.Bytes, throwOnEndOfStream: false)])
            ?? throw StoreDamage.Of(file.Name, "a damaged header");
    }

    private Generation Read(long number, long syncedEnd, ILogger logger)
    {
        using FileStream file = Open(number);
        JournalCheck check = JournalCheck.Of(file, number);
        if (check.Damage is not null || check.End < syncedEnd)
        {
            throw StoreDamage.Of(file.Name, check.Damage ?? $"a lost write at byte {check.End}, before a later file");
        }

        if (check.TornBytes > 0)
        {
            Log.TornRecordDropped(logger, file.Name, check.TornBytes, check.End);
        }

        Generation generation = new(number);
        new FrameReader(file).ReadInto(generation, check.End);
        return generation;
    }

    private FileStream Open(long generation)
    {
        try
        {
            return new FileStream(FileOf(generation), FileMode.Open, FileAccess.Read, FileShare.ReadWrite, ReadBufferBytes);
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw StoreDamage.Of(FileOf(generation), "the file is missing", error);
        }
    }
}
