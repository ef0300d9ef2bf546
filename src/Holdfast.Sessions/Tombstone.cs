using System.Buffers;
using static System.Buffers.Binary.BinaryPrimitives;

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

/// <summary>The entry that a logout leaves in the store (docs/internals/design/transactions.md).</summary>
/// <remarks>
/// It is stored as a byte for its kind, and eight big-endian bytes for each of its times. A final tombstone has a key of its own,
/// because 0.4.0 takes any entry there for final.
/// </remarks>
/// <param name="ArrivedAtMs">When the logout reached Holdfast, by the store's clock. A final tombstone has no time.</param>
/// <param name="ReplacedAtMs">The arrival of the <see cref="TombstoneKind.Logout"/> that an observed one has replaced; 0 for none.</param>
internal readonly record struct Tombstone(TombstoneKind Kind, long ArrivedAtMs = 0, long ReplacedAtMs = 0)
{
    /// <summary>A tombstone that is not final expires this long after its logout has arrived. No write may wait longer.</summary>
    public const long RetentionMs = 5 * TimeSpan.MillisecondsPerMinute;

    private const int OneTimeBytes = 1 + sizeof(long);
    private const int TwoTimesBytes = OneTimeBytes + sizeof(long);

    /// <summary>The keys of all tombstones that are not final begin with this.</summary>
    public static ReadOnlySpan<byte> KeyPrefix => "\0holdfast-ended/"u8;

    public static bool IsKey(in SessionKey key) => key.Utf8.Span.StartsWith(KeyPrefix);

    /// <summary>Ignores further bytes, which a later release may add.</summary>
    public static Tombstone Decode(ReadOnlySpan<byte> value) =>
        value.Length switch
        {
            < OneTimeBytes => new(TombstoneKind.Final),
            < TwoTimesBytes => new((TombstoneKind)value[0], ReadInt64BigEndian(value[1..])),
            _ => new((TombstoneKind)value[0], ReadInt64BigEndian(value[1..]), ReadInt64BigEndian(value[OneTimeBytes..])),
        };

    public ReadOnlySequence<byte> Encode()
    {
        byte[] value = new byte[TwoTimesBytes];
        value[0] = (byte)Kind;
        WriteInt64BigEndian(value.AsSpan(1), ArrivedAtMs);
        WriteInt64BigEndian(value.AsSpan(OneTimeBytes), ReplacedAtMs);
        int timed = ReplacedAtMs == 0 ? OneTimeBytes : TwoTimesBytes;
        return new(value, 0, Kind == TombstoneKind.Final ? 1 : timed);
    }
}
