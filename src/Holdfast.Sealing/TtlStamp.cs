namespace Holdfast.Sealing;

/// <summary>The TTL of an entry, in the last three bytes of its nonce: 11 bits of a marker, 2 for a unit, and 11 for a count.</summary>
/// <remarks>
/// Earlier releases accept any nonce, so the format stays. A field in the header would have kept operators from going back to
/// 0.4. The nonce keeps 72 random bits. Each id has its own key, so a collision matters only among versions of one session: for a
/// million of those, its chance is 2^-33. The nonces of 0.4 and earlier are all random, so one in 2,048 of those entries shows a
/// wrong TTL.
/// </remarks>
internal static class TtlStamp
{
    private const int Marker = 0x5A7;
    private const int CountBits = 11;
    private const int UnitBits = 2;
    private const int MaxCount = (1 << CountBits) - 1;

    private static ReadOnlySpan<int> UnitSeconds => [1, 60, 3_600, 86_400];

    /// <summary>What <see cref="Read"/> returns for a TTL. That is within 2 %, or 0 for more than five years.</summary>
    public static int Round(int seconds) => Decode(Encode(seconds));

    public static void Write(int seconds, Span<byte> nonce)
    {
        int stamp = Encode(seconds);
        (nonce[^3], nonce[^2], nonce[^1]) = ((byte)(stamp >> 16), (byte)(stamp >> 8), (byte)stamp);
    }

    /// <summary>Returns 0 for a nonce without a stamp.</summary>
    public static int Read(ReadOnlySpan<byte> nonce) => Decode((nonce[^3] << 16) | (nonce[^2] << 8) | nonce[^1]);

    private static int Encode(int seconds)
    {
        for (int unit = 0; unit < UnitSeconds.Length; unit++)
        {
            long count = (seconds + (UnitSeconds[unit] / 2L)) / UnitSeconds[unit];
            if (count <= MaxCount)
            {
                return (((Marker << UnitBits) | unit) << CountBits) | (int)count;
            }
        }

        return 0;
    }

    private static int Decode(int stamp) =>
        stamp >> (CountBits + UnitBits) == Marker
            ? (stamp & MaxCount) * UnitSeconds[(stamp >> CountBits) % UnitSeconds.Length]
            : 0;
}
