using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>Reads a file on a disk that may have bad blocks.</summary>
internal static class DamagedFile
{
    private const int InputOutputError = 5; // EIO
    private const int DataError = unchecked((int)0x80070017); // Windows: ERROR_CRC

    public static bool IsBadBlock(Exception error) => error is IOException { HResult: InputOutputError or DataError };

    /// <summary>Returns no bytes for a missing file. A page that the disk cannot read gets bytes that pass no checksum.</summary>
    public static byte[] Read(string path)
    {
        if (!AtomicFile.IsThere(path))
        {
            return [];
        }

        using SafeFileHandle file = File.OpenHandle(path);
        long length = RandomAccess.GetLength(file);
        byte[] bytes =
            length <= Array.MaxLength
                ? new byte[length]
                : throw new IOException($"{path}: is too large for a file of a store. Move it away, and try again.");
        for (int at = 0; at < length; )
        {
            Span<byte> page = bytes.AsSpan(at, Math.Min(Sector.PageBytes, bytes.Length - at));
            try
            {
                page[RandomAccess.Read(file, page, at)..].Fill(0xFF);
            }
            catch (IOException error) when (IsBadBlock(error))
            {
                page.Fill(0xFF);
            }

            at += page.Length;
        }

        return bytes;
    }
}
