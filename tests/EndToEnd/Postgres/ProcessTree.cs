using System.Globalization;
using System.Runtime.InteropServices;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Signals a server with all its children, as if its machine had failed.</summary>
internal static partial class ProcessTree
{
    private const int SigQuit = 3;
    private const int SigContinue = 18;

    /// <summary>A parent stops first, so that it starts no further child. Returns all that were stopped.</summary>
    public static List<int> Freeze(int process)
    {
        _ = Signal(process, HoldfastProcess.SigStop);
        return [process, .. ChildrenOf(process).SelectMany(Freeze)];
    }

    public static void Wake(int process)
    {
        ChildrenOf(process).ForEach(Wake);
        _ = Signal(process, SigContinue);
    }

    public static void Kill(int process) => Freeze(process).ForEach(one => _ = Signal(one, HoldfastProcess.SigKill));

    /// <summary>PostgreSQL then ends its children, and frees its shared memory.</summary>
    public static void Quit(int process) => _ = Signal(process, SigQuit);

    private static List<int> ChildrenOf(int process) =>
        [
            .. from folder in Directory.GetDirectories("/proc")
            where char.IsAsciiDigit(Path.GetFileName(folder)[0]) && ParentOf(folder) == process
            select int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture),
        ];

    private static int ParentOf(string folder)
    {
        try
        {
            string stat = File.ReadAllText(Path.Combine(folder, "stat"));
            return int.Parse(stat[stat.LastIndexOf(')')..].Split(' ')[2], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0; // it has ended
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int process, int signal);
}
