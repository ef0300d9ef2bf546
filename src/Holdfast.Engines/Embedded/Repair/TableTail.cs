using System.Buffers.Binary;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>What follows the rows in a table file: its filter, index, flushes and properties, the list of these blocks, and the footer.</summary>
/// <param name="Salt">See <see cref="TableBlock.SaltOf(ReadOnlySpan{byte}, int)"/>.</param>
/// <param name="Start">The end of the blocks with the keys.</param>
/// <param name="HasLostFlushes">True if the block with the deletes of whole databases is damaged.</param>
internal sealed record TableTail(uint Salt, int Start, bool IsWhole, bool HasLostFlushes)
{
    private const int FooterBytes = 53;
    private const int ChecksumAt = 5;
    private const int SaltAt = 9;
    private const int ListBytesAt = 13;

    /// <summary>Returns null if the list of the blocks cannot be read.</summary>
    public static TableTail? Parse(byte[] file)
    {
        int footerAt = file.Length - FooterBytes;
        if (footerAt < 0)
        {
            return null;
        }

        byte[] footer = file[footerAt..];
        (uint checksum, uint salt, long listAt) = (
            Number(ChecksumAt),
            Number(SaltAt),
            footerAt - TableBlock.TrailerBytes - Number(ListBytesAt)
        );
        if (!IsValid(listAt, Number(ListBytesAt)) || TableBlock.Parse(file.AsMemory((int)listAt)) is not { } list)
        {
            return null;
        }

        footer.AsSpan(ChecksumAt, sizeof(uint)).Clear();
        TableTail tail = new(salt, (int)listAt, TableBlock.SaltOf(footer, checksum, footerAt) == salt, HasLostFlushes: false);
        foreach ((byte[] name, ReadOnlyMemory<byte> handle) in list.Pairs)
        {
            ByteReader reader = new(handle.Span);
            long at = reader.Varint();
            bool isValid = IsValid(at, reader.Varint());
            bool losesFlushes = !isValid && name.AsSpan().SequenceEqual("rocksdb.range_del"u8);
            tail = new(salt, (int)Math.Min(tail.Start, at), tail.IsWhole && isValid, tail.HasLostFlushes || losesFlushes);
        }

        return tail;

        uint Number(int at) => BinaryPrimitives.ReadUInt32LittleEndian(footer.AsSpan(at));

        bool IsValid(long at, long bytes) =>
            at >= 0
            && at + bytes + TableBlock.TrailerBytes <= footerAt
            && TableBlock.SaltOf(file.AsSpan((int)at, (int)bytes + TableBlock.TrailerBytes), (int)at) == salt;
    }
}
