using System.Buffers;

namespace Holdfast.Systems;

/// <summary>Takes back the arrays of the shared pool that can be as large as a value.</summary>
/// <remarks>That pool keeps dozens of arrays of each size, even when the heap is full. So with little memory, it gets no large ones.</remarks>
internal static class ValuePool
{
    private const int SmallBytes = 64 * 1024;

    public static void Return(byte[] array)
    {
        if (array.Length <= SmallBytes || MemoryBudget.OfProcess.IsAmple)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
    }
}
