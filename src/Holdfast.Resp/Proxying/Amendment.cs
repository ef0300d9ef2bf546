namespace Holdfast.Resp.Proxying;

/// <summary>What an <see cref="AgeHeader"/> without commands carries in place of a deadline. Version 0.5 ignores it.</summary>
/// <remarks>From the lowest bit on: 8 bits of facts, and 32 bits for the number.</remarks>
/// <param name="ReceiptNumber">Asks the attempt's commits to store a <see cref="Receipt"/> with this number; 0 asks for nothing.</param>
internal readonly record struct Amendment(AttemptFacts Facts = AttemptFacts.None, uint ReceiptNumber = 0)
{
    public static Amendment FromBits(long bits) =>
        new((AttemptFacts)byte.CreateTruncating(bits), uint.CreateTruncating(bits >> 8));

    public long ToBits() => (long)Facts | ((long)ReceiptNumber << 8);
}
