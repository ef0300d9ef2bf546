using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Sessions;

/// <summary>The first byte of a stored <see cref="Tombstone"/>.</summary>
internal enum TombstoneKind : byte
{
    /// <summary>A logout under <c>sessions.final_logout</c>.</summary>
    Final = (byte)'1',

    /// <summary>A logout or a flush.</summary>
    Logout = (byte)'2',

    /// <summary>A logout that found no key, or returned the value. Its client has seen which writes came before.</summary>
    Observed = (byte)'3',
}

/// <summary>The entry that a logout leaves in the store (docs/internals/decisions/logouts.md).</summary>
/// <param name="ArrivedAtMs">When the logout reached Holdfast, by the store's clock. A final tombstone has no time.</param>
internal readonly record struct Tombstone(TombstoneKind Kind, long ArrivedAtMs = 0)
{
    /// <summary>A tombstone that is not final expires this long after its logout has arrived. No write may wait longer.</summary>
    public const long RetentionMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The keys of all tombstones that are not final begin with this.</summary>
    public static ReadOnlySpan<byte> KeyPrefix => "\0holdfast-ended/"u8;

    public static bool IsKey(in SessionKey key) => key.Utf8.Span.StartsWith(KeyPrefix);

    /// <summary>Ignores further bytes, which a later release may add.</summary>
    public static Tombstone Decode(ReadOnlySpan<byte> value) =>
        value.Length > sizeof(long)
            ? new((TombstoneKind)value[0], BinaryPrimitives.ReadInt64BigEndian(value[1..]))
            : new(TombstoneKind.Final);

    public ReadOnlySequence<byte> Encode()
    {
        byte[] value = new byte[1 + sizeof(long)];
        value[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(1), ArrivedAtMs);
        return new(value, 0, Kind == TombstoneKind.Final ? 1 : value.Length);
    }
}
