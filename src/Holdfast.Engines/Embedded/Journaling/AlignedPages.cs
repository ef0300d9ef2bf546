using System.Runtime.InteropServices;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>Memory that a disk can read directly.</summary>
internal static class AlignedPages
{
    /// <summary>Returns zeros that begin on a page, and never move.</summary>
    public static Memory<byte> Allocate(int bytes)
    {
        byte[] array = GC.AllocateArray<byte>(bytes + Sector.PageBytes, pinned: true);
        nint address = Marshal.UnsafeAddrOfPinnedArrayElement(array, 0);
        return array.AsMemory((int)(-address & (Sector.PageBytes - 1)), bytes);
    }
}
