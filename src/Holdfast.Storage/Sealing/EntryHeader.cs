using System.Buffers.Binary;

namespace Holdfast.Storage.Sealing;

/// <summary>The readable start of each stored entry.</summary>
/// <remarks>
/// Version 1 is a byte for the version and eight for the expiry. It is written whenever it is enough. Version 2 adds a byte for the kind, two
/// for the length of the sealed id, and that id. Version 3 has the same, and begins an <see cref="EditedEntry"/>.
/// Version 4 has the four bytes of a <see cref="SecretMark"/> before the id, and counts them in that length.
/// In versions 2 and 4, an <see cref="OwnerStamp"/> can follow the id, and also counts in that length.
/// Each can have an <see cref="AddedExpiry"/>.
/// <para>
/// Numbers are little-endian. The expiry stays readable, because compaction removes expired entries without their ids.
/// </para>
/// </remarks>
/// <param name="ExpiresAtMs">Milliseconds since the Unix epoch; 0 for never.</param>
/// <param name="SealedIdBytes">0 if the id is not stored.</param>
public readonly record struct EntryHeader(long ExpiresAtMs, EntryKind Kind = EntryKind.Bytes, ushort SealedIdBytes = 0)
{
    /// <summary>The size of version 1.</summary>
    public const int Length = 1 + sizeof(long);

    private const int SealedIdAt = Length + 1 + sizeof(ushort);

    /// <summary>True for version 3, which is no longer written.</summary>
    public bool IsEdit { get; private init; }

    /// <summary>It is stored behind the header, as a <see cref="TtlStamp"/>. 0 if it is unknown.</summary>
    public int TtlSeconds { get; init; }

    /// <summary>It is a part of the <see cref="TtlStamp"/>.</summary>
    public SlackState Slack { get; init; }

    /// <inheritdoc cref="Slack"/>
    public bool IsSession { get; init; }

    /// <summary>Names the one of the <see cref="ValueSecrets"/> that the value needs; 0 for none.</summary>
    public uint SecretMark { get; private init; }

    /// <summary>A header that was read has them only after <see cref="WithStampOf"/>.</summary>
    public OwnerStamp? Owners { get; private init; }

    public bool NeedsVersion2 => Kind != EntryKind.Bytes || SealedIdBytes > 0 || SecretMark != 0 || OwnerBytes > 0;

    private byte OwnerBytes { get; init; }

    private int MarkBytes => SecretMark == 0 ? 0 : sizeof(uint);

    /// <summary>The size of this header, with the sealed id.</summary>
    public int Bytes => NeedsVersion2 ? SealedIdAt + MarkBytes + SealedIdBytes + OwnerBytes : Length;

    /// <summary>Where the sealed id lies in the entry.</summary>
    public Range SealedId => (Bytes - OwnerBytes - SealedIdBytes)..(Bytes - OwnerBytes);

    /// <summary>The header for a put. The service's own entries are never listed, so they get no id.</summary>
    /// <param name="ids">Null to store no ids.</param>
    public static EntryHeader For(SessionKey key, EntryKind kind, long endsAtMs, IdSeal? ids) =>
        new(
            endsAtMs,
            kind,
            ids is null || Databases.DatabaseOf(key.Utf8.Span) is null ? (ushort)0 : IdSeal.SealedBytes(key.Utf8.Length)
        );

    /// <summary>False when these bytes are not an entry of a known version.</summary>
    /// <remarks>It leaves out the <see cref="TtlStamp"/>, which <see cref="WithStampOf"/> reads.</remarks>
    public static bool TryRead(ReadOnlySpan<byte> entry, out EntryHeader header)
    {
        header = default;
        if (entry.Length < Length)
        {
            return false;
        }

        header = new EntryHeader(BinaryPrimitives.ReadInt64LittleEndian(entry[1..]));
        int version = header.ExpiresAtMs == 0 ? entry[0] : entry[0] & ~AddedExpiry.Flag;
        if (version is not (2 or 3 or 4) || entry.Length < SealedIdAt)
        {
            return version == 1;
        }

        header = header with
        {
            IsEdit = version == 3,
            Kind = (EntryKind)entry[Length],
            SealedIdBytes = BinaryPrimitives.ReadUInt16LittleEndian(entry[(Length + 1)..]),
        };
        if (version == 4)
        {
            if (header.SealedIdBytes < sizeof(uint) || entry.Length < header.Bytes)
            {
                return false;
            }

            header = header with
            {
                SecretMark = BinaryPrimitives.ReadUInt32LittleEndian(entry[SealedIdAt..]),
                SealedIdBytes = (ushort)(header.SealedIdBytes - sizeof(uint)),
            };
        }

        if (!header.NeedsVersion2 || header.Kind > EntryKind.PagedSortedSet || entry.Length < header.Bytes)
        {
            return false;
        }

        if (OwnerStamp.BytesAtEndOf(entry[header.SealedId]) is > 0 and var ownerBytes)
        {
            header = header with { OwnerBytes = (byte)ownerBytes, SealedIdBytes = (ushort)(header.SealedIdBytes - ownerBytes) };
        }

        return true;
    }

    /// <param name="entry">The entry of this header, or its start.</param>
    public int TtlSecondsIn(ReadOnlySpan<byte> entry) =>
        entry.Length < Bytes + Cipher.NonceBytes ? 0 : TtlStamp.Read(entry.Slice(Bytes, Cipher.NonceBytes));

    /// <inheritdoc cref="TtlSecondsIn"/>
    public EntryHeader WithStampOf(ReadOnlySpan<byte> entry) =>
        entry.Length < Bytes + Cipher.NonceBytes
            ? this
            : this with
            {
                TtlSeconds = TtlSecondsIn(entry),
                Slack = TtlStamp.ReadSlack(entry.Slice(Bytes, Cipher.NonceBytes)),
                IsSession = TtlStamp.ShowsSession(entry.Slice(Bytes, Cipher.NonceBytes)),
                Owners = OwnerBytes == 0 ? null : OwnerStamp.Read(entry[(Bytes - OwnerBytes)..Bytes]),
            };

    /// <summary>A key of almost 64 KiB leaves no room for the mark, and nobody can guess it.</summary>
    public EntryHeader WithSecret(uint mark) =>
        this with
        {
            SecretMark = SealedIdBytes <= ushort.MaxValue - sizeof(uint) ? mark : 0,
        };

    /// <summary>A key of almost 64 KiB leaves no room for the stamp. Call this after <see cref="WithSecret"/>.</summary>
    public EntryHeader WithOwners(OwnerStamp? owners) =>
        owners is null || MarkBytes + SealedIdBytes + owners.Bytes > ushort.MaxValue
            ? this
            : this with
            {
                Owners = owners,
                OwnerBytes = (byte)owners.Bytes,
            };

    public bool IsExpired(long nowMs) => ExpiresAtMs != 0 && ExpiresAtMs <= nowMs;

    /// <summary>Writes all but the sealed id.</summary>
    public void Write(Span<byte> destination)
    {
        destination[0] = (byte)(
            SecretMark != 0 ? 4
            : NeedsVersion2 ? 2
            : 1
        );
        BinaryPrimitives.WriteInt64LittleEndian(destination[1..], ExpiresAtMs);
        if (NeedsVersion2)
        {
            destination[Length] = (byte)Kind;
            BinaryPrimitives.WriteUInt16LittleEndian(destination[(Length + 1)..], (ushort)(Bytes - SealedIdAt));
        }

        if (SecretMark != 0)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(destination[SealedIdAt..], SecretMark);
        }

        Owners?.Write(destination[(Bytes - OwnerBytes)..Bytes]);
    }
}
