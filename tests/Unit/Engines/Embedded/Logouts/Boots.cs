using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Logouts;

namespace Holdfast.Engines.Embedded.Tests.Logouts;

internal static class Boots
{
    private const int HeaderBytes = 40;

    /// <summary>Gives the files of a killed store the id of another boot, as after a power cut.</summary>
    public static void PretendBoot(this DataFolder folder)
    {
        var mark = Directory.GetFiles(ListFiles.FolderIn(folder.Data), "*.whole").Single();
        File.Move(mark, mark.Replace(ListMark.ThisBoot, "earlier", StringComparison.Ordinal));
        folder.PretendBootAfterStop();
    }

    /// <summary>After a clean stop, only the notes of renewals have the id of a boot.</summary>
    public static void PretendBootAfterStop(this DataFolder folder)
    {
        var notes = Path.Combine(folder.Data, "RENEWED");
        var bytes = File.ReadAllBytes(notes);
        bytes[0] ^= 1;
        RecordChecksum.Write(bytes.AsSpan(0, HeaderBytes));
        File.WriteAllBytes(notes, bytes);
    }
}
