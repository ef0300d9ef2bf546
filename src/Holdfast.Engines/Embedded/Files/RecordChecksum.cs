using System.Buffers.Binary;
using System.IO.Hashing;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>The CRC-32C in the last four bytes of a small record. A record of zeros is not valid.</summary>
internal static class RecordChecksum
{
    public const int Bytes = sizeof(uint);

    public static void Write(Span<byte> record) => BinaryPrimitives.WriteUInt32LittleEndian(record[^Bytes..], Of(record));

    public static bool IsValid(ReadOnlySpan<byte> record) =>
        BinaryPrimitives.ReadUInt32LittleEndian(record[^Bytes..]) == Of(record);

    private static uint Of(ReadOnlySpan<byte> record) => Crc32.HashToUInt32(Crc32ParameterSet.Crc32C, record[..^Bytes]);
}
