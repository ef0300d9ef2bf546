using System.Buffers.Binary;

namespace Holdfast.Protocols.Resp.Trunks;

/// <summary>The numbers are sent.</summary>
internal enum FrameKind : byte
{
    /// <summary>The proxy opens a link. No earlier link of the trunk has had its number.</summary>
    Open = 1,

    /// <summary>So many bytes of the link follow.</summary>
    Data = 2,

    /// <summary>The link's reader has taken so many bytes. The other side may send as many again.</summary>
    Credit = 3,

    /// <summary>The sender neither sends nor reads any more on the link.</summary>
    Close = 4,
}

/// <summary>The header of a frame on a <see cref="Trunk"/>: four bytes for the link, three for the count, and one for the kind. Little-endian.</summary>
internal readonly record struct Frame(FrameKind Kind, int Link, int Count = 0)
{
    public const int Bytes = 8;

    public static Frame Read(ReadOnlySpan<byte> header) =>
        new(
            (FrameKind)header[Bytes - 1],
            BinaryPrimitives.ReadInt32LittleEndian(header),
            BinaryPrimitives.ReadInt32LittleEndian(header[sizeof(int)..]) & 0xFFFFFF
        );

    public void Write(Span<byte> header)
    {
        BinaryPrimitives.WriteInt32LittleEndian(header, Link);
        BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(int)..], Count | ((int)Kind << 24));
    }
}
