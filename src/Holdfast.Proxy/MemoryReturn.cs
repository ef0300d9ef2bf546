namespace Holdfast.Proxy;

/// <summary>Gives the garbage of a busy time back to the system. .NET would keep it, and a proxy runs beside each pod.</summary>
public static class MemoryReturn
{
    private const long QuietBytesPerSecond = 256 * 1024;
    private const long GrowthBytes = 2 * 1024 * 1024;

    /// <summary>All commands pause during a collection, for a time that grows with the heap.</summary>
    private const long LargestHeapBytes = 96 * 1024 * 1024;

    /// <summary>Collects in a quiet second, if the process has grown since the last time. Runs until the proxy stops.</summary>
    public static async Task RunAsync(TimeProvider time, CancellationToken stopping)
    {
        for (long least = 0; ; )
        {
            var allocated = GC.GetTotalAllocatedBytes();
            await Task.Delay(TimeSpan.FromSeconds(1), time, stopping);
            if (
                GC.GetTotalAllocatedBytes() - allocated < QuietBytesPerSecond
                && GC.GetTotalMemory(forceFullCollection: false) < LargestHeapBytes
                && Environment.WorkingSet > least + GrowthBytes
            )
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                least = Environment.WorkingSet;
            }
        }
    }
}
