namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>How much of the ring one query of a scan covers. Cassandra fails a query that meets too many tombstones.</summary>
internal sealed class TokenSpan
{
    private const int MaxHalvings = 21;
    private const int HalvingsPerFailure = 3;
    private const int SuccessesPerDoubling = 16;

    private int _halvings;
    private int _successes;

    public long LastAfter(long token) => long.CreateSaturating((Int128)token + (ulong.MaxValue >> _halvings));

    public void NoteFailure() => (_halvings, _successes) = (Math.Min(_halvings + HalvingsPerFailure, MaxHalvings), 0);

    /// <summary>The span grows again, because a failure can have had another cause.</summary>
    public void NoteSuccess()
    {
        if (++_successes >= SuccessesPerDoubling)
        {
            (_halvings, _successes) = (Math.Max(_halvings - 1, 0), 0);
        }
    }
}
