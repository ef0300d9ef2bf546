namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>What an <see cref="AgeHeader"/> without commands carries in place of a deadline.</summary>
/// <remarks>From the lowest bit on: 8 bits of facts, 32 bits for the number, and 23 bits of milliseconds.</remarks>
/// <param name="ReceiptNumber">Asks the attempt's commits to store a <see cref="Receipt"/> with this number; 0 asks for nothing.</param>
/// <param name="Uncertainty">How much older than their age the commands may be, after a pause of the proxy.</param>
public readonly record struct Amendment(
    AttemptFacts Facts = AttemptFacts.None,
    uint ReceiptNumber = 0,
    TimeSpan Uncertainty = default
)
{
    private const long MaxMs = (1 << 23) - 1;

    public static Amendment FromBits(long bits) =>
        new(
            (AttemptFacts)byte.CreateTruncating(bits),
            uint.CreateTruncating(bits >> 8),
            TimeSpan.FromMilliseconds((bits >> 40) & MaxMs)
        );

    public long ToBits() =>
        (long)Facts | ((long)ReceiptNumber << 8) | (Math.Min((long)Uncertainty.TotalMilliseconds, MaxMs) << 40);
}
