namespace Holdfast.Storage.Sealing;

/// <summary>The TTL of an entry, in the last three bytes of its nonce: 11 bits of a marker, 2 for a unit, and 11 for a count.</summary>
/// <remarks>
/// Earlier releases accept any nonce, so the format stays. A field in the header would have kept operators from going back to
/// 0.4. The nonce keeps 72 random bits. Each id has its own key, so a collision matters only among versions of one session: for a
/// million of those, its chance is 2^-33. The nonces of 0.4 and earlier are all random, so six in 2,048 of those entries show a
/// wrong TTL.
/// <para>Each <see cref="SlackState"/> has its own marker. 0.5 and 0.6 know only the first, and take the others for an unknown TTL.</para>
/// <para>A session has three further markers in their place, so that a flush can find sessions without their ids. 0.7 does not know those.</para>
/// </remarks>
public static class TtlStamp
{
    private const int FirstMarker = 0x5A7;
    private const int SlackStates = (int)SlackState.Barred + 1;
    private const int CountBits = 11;
    private const int UnitBits = 2;
    private const int MaxCount = (1 << CountBits) - 1;

    private static ReadOnlySpan<int> UnitSeconds => [1, 60, 3_600, 86_400];

    /// <summary>What <see cref="Read"/> returns for a TTL. That is within 2 %, or 0 for more than five years.</summary>
    public static int Round(int seconds) => Decode(Encode(seconds, SlackState.None));

    /// <summary>The most by which a TTL that <see cref="Read"/> has returned can be too short.</summary>
    public static int MostError(int seconds) =>
        1 + (UnitSeconds[(Encode(seconds, SlackState.None) >> CountBits) % UnitSeconds.Length] / 2);

    public static void Write(int seconds, Span<byte> nonce, SlackState slack = SlackState.None, bool isSession = false)
    {
        int stamp = Encode(seconds, slack) + (isSession ? SlackStates << (UnitBits + CountBits) : 0);
        (nonce[^3], nonce[^2], nonce[^1]) = ((byte)(stamp >> 16), (byte)(stamp >> 8), (byte)stamp);
    }

    /// <summary>Returns 0 for a nonce without a stamp.</summary>
    public static int Read(ReadOnlySpan<byte> nonce) => Decode(StampIn(nonce));

    public static SlackState ReadSlack(ReadOnlySpan<byte> nonce) => SlackOf(StampIn(nonce)) ?? SlackState.None;

    public static bool ShowsSession(ReadOnlySpan<byte> nonce) => MarkerOf(StampIn(nonce)) is >= SlackStates and < 2 * SlackStates;

    private static int MarkerOf(int stamp) => (stamp >> (CountBits + UnitBits)) - FirstMarker;

    private static int StampIn(ReadOnlySpan<byte> nonce) => (nonce[^3] << 16) | (nonce[^2] << 8) | nonce[^1];

    /// <summary>Returns null if the bytes are no stamp.</summary>
    private static SlackState? SlackOf(int stamp) =>
        MarkerOf(stamp) is >= 0 and < 2 * SlackStates and var marker ? (SlackState)(marker % SlackStates) : null;

    private static int Encode(int seconds, SlackState slack)
    {
        int marker = (FirstMarker + (int)slack) << (UnitBits + CountBits);
        for (int unit = 0; unit < UnitSeconds.Length; unit++)
        {
            long count = (seconds + (UnitSeconds[unit] / 2L)) / UnitSeconds[unit];
            if (count <= MaxCount)
            {
                return marker | (unit << CountBits) | (int)count;
            }
        }

        return marker;
    }

    private static int Decode(int stamp) =>
        SlackOf(stamp) is not null ? (stamp & MaxCount) * UnitSeconds[(stamp >> CountBits) % UnitSeconds.Length] : 0;
}
