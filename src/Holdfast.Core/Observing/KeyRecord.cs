using System.Text;
using Holdfast.Storage;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Observing;

/// <summary>The first byte of a stored <see cref="KeyRecord"/>.</summary>
public enum RecordKind : byte
{
    Deleted = (byte)'d',
    Renamed = (byte)'r',
    Expired = (byte)'e',

    /// <summary>This record belongs to a database, and not to a key.</summary>
    Flushed = (byte)'f',

    /// <summary>A request for the key has failed.</summary>
    Failed = (byte)'x',

    /// <summary>A request for the key was answered so late that its client may have given up.</summary>
    Slow = (byte)'s',

    /// <summary>This record belongs to no key, and lists the addresses of the applications.</summary>
    Served = (byte)'a',
}

/// <summary>One event in the history of a key.</summary>
/// <param name="AtMs">By the store's clock.</param>
public sealed record KeyRecord(RecordKind Kind, long AtMs)
{
    /// <summary>A command that deletes so many keys is no logout of one user.</summary>
    public const int BulkKeys = 10;

    // The layout: the kind, the time, the keys (-1 for unknown), the seconds, and then the origin as UTF-8.
    private const int KeysAt = 1 + sizeof(long);
    private const int SecondsAt = KeysAt + sizeof(long);
    private const int OriginAt = SecondsAt + sizeof(int);

    /// <summary>Who has deleted, renamed or flushed.</summary>
    public string By { get; init; } = "";

    /// <summary>How many keys the same command has ended; null if that is unknown.</summary>
    public long? Keys { get; init; }

    /// <summary>The TTL of an expired key, or how long a request took. 0 if that is unknown.</summary>
    public int Seconds { get; init; }

    /// <summary>When this instance learned of a flush. It is not stored. Reads can find keys for minutes after a flush has begun.</summary>
    public long SeenAtMs { get; init; }

    public static KeyRecord Of(ExpiredEntry expired) => new(RecordKind.Expired, expired.AtMs) { Seconds = expired.TtlSeconds };

    /// <summary>Returns null for a kind that this release does not know.</summary>
    public static KeyRecord? Decode(ReadOnlySpan<byte> value) =>
        value.Length < OriginAt || !Enum.IsDefined((RecordKind)value[0])
            ? null
            : new((RecordKind)value[0], ReadInt64BigEndian(value[1..]))
            {
                Keys = ReadInt64BigEndian(value[KeysAt..]) is >= 0 and var keys ? keys : null,
                Seconds = ReadInt32BigEndian(value[SecondsAt..]),
                By = Encoding.UTF8.GetString(value[OriginAt..]),
            };

    public byte[] Encode()
    {
        var value = new byte[OriginAt + Encoding.UTF8.GetByteCount(By)];
        value[0] = (byte)Kind;
        WriteInt64BigEndian(value.AsSpan(1), AtMs);
        WriteInt64BigEndian(value.AsSpan(KeysAt), Keys ?? -1);
        WriteInt32BigEndian(value.AsSpan(SecondsAt), Seconds);
        Encoding.UTF8.GetBytes(By, value.AsSpan(OriginAt));
        return value;
    }
}
