using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>CRC-32C, which the processor computes itself. The result does not depend on how the bytes are split into pieces.</summary>
internal static class Checksum
{
    /// <param name="crc">The result for the bytes before these.</param>
    public static uint Of(ReadOnlySpan<byte> bytes, uint crc = uint.MaxValue)
    {
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (var one in bytes)
        {
            crc = BitOperations.Crc32C(crc, one);
        }

        return crc;
    }

    public static uint OfPieces(in ReadOnlySequence<byte> bytes)
    {
        var crc = Of([]);
        foreach (var piece in bytes)
        {
            crc = Of(piece.Span, crc);
        }

        return crc;
    }
}
