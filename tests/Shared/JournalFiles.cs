using System.Buffers.Binary;

namespace Holdfast.Testing;

/// <summary>Looks into the journal of a data folder, by the layout that <c>Sector</c> and <c>FrameWriter</c> describe.</summary>
internal static class JournalFiles
{
    public const int Sector = 512;
    public const int Page = 4096;

    /// <summary>The file that takes the writes.</summary>
    public static string Newest(string data) => Both(data).MaxBy(GenerationOf)!;

    public static string Older(string data) => Both(data).MinBy(GenerationOf)!;

    public static string[] Seals(string data) => Directory.GetFiles(Path.Combine(data, "journal"), "*.seal");

    /// <summary>Makes a clean stop look like a crash.</summary>
    public static void Unseal(string data) => Array.ForEach(Seals(data), File.Delete);

    /// <summary>The size of the sectors with records in the newest file.</summary>
    public static long WrittenBytes(string data) => (long)SectorsOf(File.ReadAllBytes(Newest(data))).Count * Sector;

    /// <summary>The positions of the sectors with records of the file's generation.</summary>
    public static List<int> SectorsOf(byte[] file) =>
        [
            .. Enumerable
                .Range(1, (file.Length / Sector) - 1)
                .Select(number => number * Sector)
                .Where(at => file.AsSpan(at + 4, 4).SequenceEqual(file.AsSpan(4, 4))),
        ];

    private static string[] Both(string data) => [Path.Combine(data, "journal", "0.log"), Path.Combine(data, "journal", "1.log")];

    private static uint GenerationOf(string path)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var number = new byte[4];
        RandomAccess.Read(file, number, fileOffset: 4);
        return BinaryPrimitives.ReadUInt32LittleEndian(number);
    }
}
