using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Holdfast.Tests.Redis;

/// <summary>Keeps all threads of this process on one processor, until it is disposed.</summary>
internal sealed class OneCore : IDisposable
{
    private readonly long _before;

    public OneCore()
    {
        using var process = Process.GetCurrentProcess();
        _before = OperatingSystem.IsLinux() ? process.ProcessorAffinity : throw new PlatformNotSupportedException();
        Confine(_before & -_before);
    }

    public void Dispose() => Confine(_before);

    private static void Confine(long processors)
    {
        foreach (var thread in Directory.GetDirectories("/proc/self/task"))
        {
            // This fails only for a thread that has ended meanwhile.
            _ = SetAffinity(int.Parse(Path.GetFileName(thread), CultureInfo.InvariantCulture), sizeof(long), ref processors);
        }
    }

    [DllImport("libc", EntryPoint = "sched_setaffinity")]
    private static extern int SetAffinity(int thread, nuint size, ref long processors);
}
