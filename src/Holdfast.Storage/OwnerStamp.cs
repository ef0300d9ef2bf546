using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Storage;

/// <summary>
/// Says whose session an entry is, and until when the index of users has it. The stamp is readable without the session's id
/// (docs/internals/design/users.md).
/// </summary>
/// <remarks>
/// It is stored as the owners (16 bytes each), the epoch (4), the minutes of <see cref="CoveredUntilMs"/> (4), the number of owners (1)
/// and a signature (5), all little-endian. It ends the field of the sealed id in the <see cref="Sealing.EntryHeader"/>. So version 0.7
/// still reads the session, and only takes it for one whose name is not stored.
/// </remarks>
/// <param name="Owners">The hash of each user who is logged in. There are several if the application has several kinds of logins.</param>
/// <param name="Epoch">Identifies the index. A stamp that has come from another storage has another epoch.</param>
/// <param name="CoveredUntilMs">A whole minute, or <see cref="Forever"/>.</param>
public sealed record OwnerStamp(UInt128[] Owners, uint Epoch, long CoveredUntilMs)
{
    public const int MaxOwners = 4;
    public const long Forever = uint.MaxValue * TimeSpan.MillisecondsPerMinute;

    private const int OwnerBytes = 16;
    private const int TailBytes = 14;

    public int Bytes => (Owners.Length * OwnerBytes) + TailBytes;

    private static ReadOnlySpan<byte> Signature => [0xF5, 0x0A, 0x9E, 0x55, 0xC3];

    /// <summary>The size of the stamp with which a field ends; 0 if it has none.</summary>
    public static int BytesAtEndOf(ReadOnlySpan<byte> field) =>
        field is [.., >= 1 and <= MaxOwners and var owners, _, _, _, _, _]
        && field.EndsWith(Signature)
        && (owners * OwnerBytes) + TailBytes is var bytes
        && bytes <= field.Length
            ? bytes
            : 0;

    public static OwnerStamp Read(ReadOnlySpan<byte> stamp)
    {
        var owners = new UInt128[(stamp.Length - TailBytes) / OwnerBytes];
        for (var index = 0; index < owners.Length; index++)
        {
            owners[index] = ReadUInt128LittleEndian(stamp[(index * OwnerBytes)..]);
        }

        var tail = stamp[^TailBytes..];
        return new(owners, ReadUInt32LittleEndian(tail), ReadUInt32LittleEndian(tail[4..]) * TimeSpan.MillisecondsPerMinute);
    }

    /// <param name="stamp">Exactly <see cref="Bytes"/> long.</param>
    public void Write(Span<byte> stamp)
    {
        for (var index = 0; index < Owners.Length; index++)
        {
            WriteUInt128LittleEndian(stamp[(index * OwnerBytes)..], Owners[index]);
        }

        var tail = stamp[^TailBytes..];
        WriteUInt32LittleEndian(tail, Epoch);
        WriteUInt32LittleEndian(tail[4..], (uint)(CoveredUntilMs / TimeSpan.MillisecondsPerMinute));
        tail[8] = (byte)Owners.Length;
        Signature.CopyTo(tail[9..]);
    }

    public bool Equals(OwnerStamp? other) =>
        other is not null && (Epoch, CoveredUntilMs) == (other.Epoch, other.CoveredUntilMs) && Owners.SequenceEqual(other.Owners);

    public override int GetHashCode() => HashCode.Combine(Owners[0], Epoch, CoveredUntilMs);

    public override string ToString() => "(owners)";
}
