using System.Buffers;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Storage;

/// <summary>The first byte of a stored <see cref="Tombstone"/>.</summary>
public enum TombstoneKind : byte
{
    /// <summary>A logout under <c>sessions.final_logout</c>.</summary>
    Final = (byte)'1',

    /// <summary>A logout or a flush.</summary>
    Logout = (byte)'2',

    /// <summary>A logout that found no key, or returned the value. Its client has seen which writes came before.</summary>
    Observed = (byte)'3',

    /// <summary>
    /// <c>holdfast sessions end</c>. Its time lies <see cref="Tombstone.OperatorLeadMs"/> ahead, and it drops each save that arrives until then.
    /// </summary>
    Operator = (byte)'4',
}

/// <summary>The entry that a logout leaves in the store (docs/internals/design/transactions.md).</summary>
/// <remarks>
/// It is stored as a byte for its kind, and eight big-endian bytes for each of its numbers. A final tombstone has a key of its own,
/// and lacks the third number. One of version 0.7 or older has no numbers.
/// </remarks>
/// <param name="ArrivedAtMs">When the logout reached Holdfast, by the store's clock.</param>
/// <param name="ReplacedAtMs">The arrival of the <see cref="TombstoneKind.Logout"/> that an observed one has replaced; 0 for none.</param>
/// <param name="Connection">The id of the connection that has sent the logout; 0 for unknown.</param>
public readonly record struct Tombstone(TombstoneKind Kind, long ArrivedAtMs = 0, long ReplacedAtMs = 0, long Connection = 0)
{
    /// <summary>A tombstone that is not final expires this long after its logout has arrived. No write may wait longer.</summary>
    public const long RetentionMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>As long as a page usually may take. Meanwhile, an application that reuses the session id cannot log that browser in.</summary>
    public const long OperatorLeadMs = TimeSpan.MillisecondsPerMinute;

    /// <summary>The limit of <c>sessions.final_logout</c>.</summary>
    public const long LongestFinalMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The size of a stored final tombstone: its kind and two numbers.</summary>
    public const int MostFinalBytes = 1 + (2 * sizeof(long));

    /// <summary>The size of any other stored tombstone: its kind and three numbers.</summary>
    public const int TimedBytes = 1 + (3 * sizeof(long));

    /// <summary>For a final tombstone: when the next session was first saved under the same id; 0 if none was.</summary>
    public long ReusedAtMs
    {
        get => ReplacedAtMs;
        init => ReplacedAtMs = value;
    }

    public static bool IsKey(in SessionKey key) => RecordFamilies.Tombstone.Contains(key);

    /// <summary>Ignores further bytes, which a later release may add.</summary>
    public static Tombstone Decode(ReadOnlySpan<byte> value) =>
        value.Length < OffsetOf(1)
            ? new(TombstoneKind.Final)
            : new((TombstoneKind)value[0], NumberAt(value, 0), NumberAt(value, 1), NumberAt(value, 2));

    public ReadOnlySequence<byte> Encode()
    {
        ReadOnlySpan<long> numbers =
            Kind == TombstoneKind.Final ? [ArrivedAtMs, ReusedAtMs] : [ArrivedAtMs, ReplacedAtMs, Connection];
        byte[] value = new byte[OffsetOf(numbers.Length)];
        value[0] = (byte)Kind;
        for (int index = 0; index < numbers.Length; index++)
        {
            WriteInt64BigEndian(value.AsSpan(OffsetOf(index)), numbers[index]);
        }

        return new(value);
    }

    private static int OffsetOf(int number) => 1 + (number * sizeof(long));

    private static long NumberAt(ReadOnlySpan<byte> value, int number) =>
        value.Length < OffsetOf(number + 1) ? 0 : ReadInt64BigEndian(value[OffsetOf(number)..]);
}
