using System.Globalization;
using System.Numerics;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>When the last tombstone expires, as of a clean stop. Like a <see cref="JournalSeal"/>, it is an empty file with its numbers in its name.</summary>
/// <remarks>
/// A save looks for a tombstone only if one may be later than the save. Those of <c>sessions end</c> are dated a minute ahead. So without this
/// note, as after a crash, each save must look for a minute. The file is <c>journal/GENERATION-EXPIRY-CRC.tombstones</c>. Each start
/// begins a new generation, so a note that was left behind no longer counts.
/// </remarks>
internal static class TombstoneNote
{
    private const string Extension = ".tombstones";

    /// <summary>Returns null unless the store has stopped cleanly in this generation, and the note is intact.</summary>
    public static long? Find(string folder, long generation) =>
        Directory.GetFiles(folder, $"{generation}-*{Extension}") is [var only]
        && long.TryParse(Path.GetFileName(only).Split('-')[1], CultureInfo.InvariantCulture, out long endMs)
        && Path.GetFileName(only) == NameOf(generation, endMs)
            ? endMs
            : null;

    public static void Write(string folder, long generation, long endMs) =>
        AtomicFile.CreatePrivate(Path.Combine(folder, NameOf(generation, endMs))).Dispose();

    public static void RemoveAll(string folder) => Array.ForEach(Directory.GetFiles(folder, $"*{Extension}"), File.Delete);

    private static string NameOf(long generation, long endMs) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{generation}-{endMs}-{BitOperations.Crc32C((uint)generation, (ulong)endMs):x8}{Extension}"
        );
}
