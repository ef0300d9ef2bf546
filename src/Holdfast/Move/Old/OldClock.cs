namespace Holdfast.Move.Old;

/// <summary>Converts ends between the clock of the old store and that of the new one, so that each key keeps its remaining life.</summary>
/// <remarks>
/// A transaction compares the ends of two reads. So the offset changes only when an answer contradicts it, and not with each measurement.
/// </remarks>
internal sealed class OldClock
{
    private const long ToleranceMs = 50;

    private long _aheadMs;

    /// <summary>Takes the time that the old store has told between two times of the new clock.</summary>
    public void Observe(long oldNowMs, long askedAtMs, long answeredAtMs)
    {
        var toldAtMs = oldNowMs - Volatile.Read(ref _aheadMs);
        if (toldAtMs < askedAtMs - ToleranceMs || toldAtMs > answeredAtMs + ToleranceMs)
        {
            Volatile.Write(ref _aheadMs, oldNowMs - ((askedAtMs + answeredAtMs) / 2));
        }
    }

    public long ToNew(long oldEndMs) => Shift(oldEndMs, -Volatile.Read(ref _aheadMs));

    public long ToOld(long endMs) => Shift(endMs, Volatile.Read(ref _aheadMs));

    /// <summary>0 stands for never on both clocks, and the latest possible time stays that.</summary>
    private static long Shift(long endMs, long byMs) =>
        endMs is 0 or long.MaxValue ? endMs : long.CreateSaturating(Int128.Max(1, (Int128)endMs + byMs));
}
