using System.Globalization;
using Holdfast.Embedded.Files;

namespace Holdfast.Embedded.Journaling;

/// <summary>When the last tombstone expires, as of a clean stop. Like a <see cref="JournalSeal"/>, it is an empty file with its numbers in its name.</summary>
/// <remarks>
/// A save looks for a tombstone only if one may be later than the save. Those of <c>sessions end</c> are dated a minute ahead. So without this
/// note, as after a crash, each save must look for a minute. The file is <c>journal/GENERATION-EXPIRY.tombstones</c>. Versions up to 0.6 ignore
/// it, but each start begins a new generation, so a note that they have left behind no longer counts.
/// </remarks>
internal static class TombstoneNote
{
    private const string Extension = ".tombstones";

    /// <summary>Returns null unless the store has stopped cleanly in this generation.</summary>
    public static long? Find(string folder, long generation) =>
        Directory.GetFiles(folder, $"{generation}-*{Extension}") is [var only]
        && long.TryParse(Path.GetFileNameWithoutExtension(only).Split('-', 2)[1], CultureInfo.InvariantCulture, out long endMs)
            ? endMs
            : null;

    public static void Write(string folder, long generation, long endMs) =>
        AtomicFile
            .CreatePrivate(Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{generation}-{endMs}{Extension}")))
            .Dispose();

    public static void RemoveAll(string folder) => Array.ForEach(Directory.GetFiles(folder, $"*{Extension}"), File.Delete);
}
