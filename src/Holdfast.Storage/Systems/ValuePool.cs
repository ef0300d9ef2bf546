using System.Buffers;

namespace Holdfast.Storage.Systems;

/// <summary>Takes back the arrays of the shared pool that can be as large as a value. Thread-safe.</summary>
/// <remarks>That pool keeps dozens of arrays of each size, even when the heap is full. So with little memory, it gets no large ones.</remarks>
public static class ValuePool
{
    private const int SmallBytes = 64 * 1024;

    /// <summary>The program's <c>System.GC.LOHThreshold</c>. Only a full collection frees arrays of this size.</summary>
    private const int LargeObjectBytes = 1024 * 1024;

    private static readonly long s_maxGarbageBytes = MemoryBudget.OfProcess.SpareBytes / 8;

    private static long s_garbageBytes;

    public static void Return(byte[] array)
    {
        if (array.Length <= SmallBytes || MemoryBudget.OfProcess.IsAmple)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
        else if (array.Length >= LargeObjectBytes)
        {
            NoteGarbage(array.Length);
        }
    }

    /// <summary>
    /// .NET lets garbage fill three quarters of a container. With large values, RocksDB and the runtime need more than the last quarter.
    /// </summary>
    private static void NoteGarbage(int bytes)
    {
        if (
            Interlocked.Add(ref s_garbageBytes, bytes) >= s_maxGarbageBytes
            && Interlocked.Exchange(ref s_garbageBytes, 0) >= s_maxGarbageBytes
            && GC.GetTotalMemory(forceFullCollection: false) > MemoryBudget.OfProcess.HeapBytes / 4
        )
        {
            GC.Collect(); // a background collection falls behind on a busy machine
        }
    }
}
