namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>The ranges whose last write failed although the coordinators reach enough replicas. Reads of them may work.</summary>
/// <remarks>
/// Such a write must not open the range's circuit. Reads would have to wait, and each read would close the circuit
/// and release all writes again. The write is repeated after growing pauses instead. Not thread-safe.
/// <para>A write is sent at most 11 times, as far as the <see cref="AttemptBudget"/> allows. Without these repeats, a short overload would fail logins.</para>
/// </remarks>
internal sealed class FailingWrites
{
    /// <summary>Coordinators that get a write without a pause between them.</summary>
    public const int AtOnceMax = 4;

    /// <summary>Without another failure, nothing is known about a range after this time.</summary>
    public static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(25);

    private readonly Dictionary<ReplicaSetId, Outage> _outages = [];

    /// <summary>
    /// When a write gets its next attempt; null if it has to fail. The last attempt leaves time for a response.
    /// </summary>
    /// <param name="set">Its range.</param>
    /// <param name="plan">Its deadline.</param>
    /// <param name="pauses">The pauses that it has had.</param>
    /// <param name="now">The time.</param>
    public TimeSpan? NextAttemptAt(ReplicaSetId set, DeadlinePlan plan, int pauses, TimeSpan now)
    {
        // As with an open circuit, requests stop waiting when the failure lasts. They would take the room of reads.
        TimeSpan last = plan.Deadline - (plan.Total / 8);
        if (now >= last || IsLasting(set, now))
        {
            return null;
        }

        return TimeSpan.Min(now + (s_firstPause * Math.Pow(2, pauses)), last);
    }

    /// <summary>True if the range has failed all writes for so long that they wait no more.</summary>
    public bool IsLasting(ReplicaSetId set, TimeSpan now) => now - Find(set, now)?.Since >= RangeCircuits<CqlRequest>.ParkFor;

    /// <summary>A write has failed for good.</summary>
    public void Failed(ReplicaSetId set, string reason, TimeSpan now) =>
        _outages[set] = new Outage(Find(set, now)?.Since ?? now, now, reason);

    /// <summary>A write has succeeded.</summary>
    public void Served(ReplicaSetId set) => _outages.Remove(set);

    /// <summary>The ring has changed, so that replica sets have new numbers.</summary>
    public void Clear() => _outages.Clear();

    /// <summary>The reason of the newest failure; null if no range fails writes.</summary>
    public string? Reason(TimeSpan now) =>
        _outages.Values.Where(outage => outage.IsCurrent(now)).MaxBy(outage => outage.Last)?.Reason;

    private Outage? Find(ReplicaSetId set, TimeSpan now) =>
        _outages.GetValueOrDefault(set) is { } outage && outage.IsCurrent(now) ? outage : null;

    private sealed record Outage(TimeSpan Since, TimeSpan Last, string Reason)
    {
        public bool IsCurrent(TimeSpan now) => now - Last < ForgetAfter;
    }
}
