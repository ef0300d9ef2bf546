using System.Buffers;
using System.IO.Hashing;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>CRC-32C, which the processor computes itself. The result does not depend on how the bytes are split into pieces.</summary>
internal static class Checksum
{
    public static uint Of(ReadOnlySpan<byte> bytes) => Crc32.HashToUInt32(Crc32ParameterSet.Crc32C, bytes);

    public static uint OfPieces(in ReadOnlySequence<byte> bytes) => Of(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray());
}
