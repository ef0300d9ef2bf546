using System.Buffers.Binary;
using System.IO.Hashing;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>A block of a table file, recognized by its own bytes. So it is found without the file's index.</summary>
/// <remarks>
/// A pair has three varints (bytes shared with the previous key, further bytes of the key, bytes of the value) and those bytes. After
/// the pairs come the offsets of the restart points, of which the first is 0, and their count. The trailer has the compression and a checksum.
/// </remarks>
/// <param name="Length">With the trailer.</param>
internal sealed record TableBlock(List<(byte[] Key, ReadOnlyMemory<byte> Value)> Pairs, int Length)
{
    public const int TrailerBytes = 1 + sizeof(uint);

    private const int LongestKey = 127;
    private const int PairsPerRestart = 16;
    private const uint CountMask = 0x0FFF_FFFF; // the other bits are flags
    private const uint LastByteFactor = 0x6B9083D9;

    /// <summary>False for the blocks that describe the file, whose keys are text.</summary>
    public bool HasRows => Pairs.TrueForAll(pair => Enum.IsDefined((RowKind)pair.Key[^sizeof(long)]));

    /// <summary>Returns null if these bytes do not begin with the shape of a block. It does not test the checksum.</summary>
    public static TableBlock? Parse(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Span is not [0, > sizeof(long) and <= LongestKey, ..])
        {
            return null;
        }

        List<(byte[], ReadOnlyMemory<byte>)> pairs = [];
        ByteReader reader = new(bytes.Span);
        for (byte[] key = []; reader.Rest is not [0, 0, 0, 0, ..]; )
        {
            (long shared, long further, long valueBytes) = (reader.Varint(), reader.Varint(), reader.Varint());
            ReadOnlySpan<byte> end = reader.Take(further);
            reader.Take(valueBytes);
            if (reader.HasFailed || shared < 0 || shared > key.Length || shared + further is <= sizeof(long) or > LongestKey)
            {
                return null;
            }

            key = [.. key.AsSpan(0, (int)shared), .. end];
            pairs.Add((key, bytes[(reader.At - (int)valueBytes)..reader.At]));
        }

        foreach (int restarts in (ReadOnlySpan<int>)[1, (pairs.Count + PairsPerRestart - 1) / PairsPerRestart, pairs.Count])
        {
            int length = ((restarts + 1) * sizeof(uint)) + TrailerBytes;
            if (
                length <= reader.Rest.Length
                && (BinaryPrimitives.ReadUInt32LittleEndian(reader.Rest[(restarts * sizeof(uint))..]) & CountMask) == restarts
            )
            {
                return new(pairs, reader.At + length);
            }
        }

        return null;
    }

    /// <summary>RocksDB mixes a random number into all checksums of a file. Returns the one with which a block would be valid.</summary>
    public static uint SaltOf(ReadOnlySpan<byte> block, int position) =>
        SaltOf(block[..^sizeof(uint)], BinaryPrimitives.ReadUInt32LittleEndian(block[^sizeof(uint)..]), position);

    public static uint SaltOf(ReadOnlySpan<byte> covered, uint checksum, int position) =>
        (checksum - ((uint)XxHash3.HashToUInt64(covered[..^1]) ^ (covered[^1] * LastByteFactor))) ^ (uint)position;
}
