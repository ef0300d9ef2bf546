namespace Holdfast.Transactions.Logouts;

/// <summary>When a request reached Holdfast, by the store's clock. The true time lies between the two bounds.</summary>
/// <remarks>
/// A logout takes the earlier bound, and a write the later one. So an error can spare an earlier write, but cannot drop a later
/// one.
/// </remarks>
/// <param name="AgeMs">How long ago that was.</param>
public readonly record struct Arrival(long EarliestMs, long LatestMs, long AgeMs)
{
    /// <summary>The latest that the store's clock can have shown when the age was measured.</summary>
    public long NowMs => LatestMs + AgeMs;
}
