namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// Decides which requests are still sent when no data centre has had a quorum for a long time. Waiting then saves no session, and holds the
/// workers of the clients. So no request waits for its range, and most fail without being sent.
/// </summary>
/// <remarks>
/// A request fails unsent only if one like it, for the same replicas, has just failed. So a range that has a quorum is served, and so is the
/// first request after a quiet time. The first success at a quorum ends the outage. Not thread-safe.
/// </remarks>
internal sealed class LongOutage
{
    /// <summary>Shorter faults are waited out, because a failed read logs the user out.</summary>
    public static readonly TimeSpan After = TimeSpan.FromSeconds(10);

    /// <summary>The deadline of a request that is sent. If its coordinators are silent, it reaches three of them in this time.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromMilliseconds(300);

    /// <summary>Attempts of one request that may reach the replicas. Two coordinators may still be silent when the first range is back.</summary>
    public const int AttemptsMax = 3;

    /// <summary>A failure stands for other requests this long after its request began. So none fails unsent a second after the recovery.</summary>
    private static readonly TimeSpan s_failureLasts = TimeSpan.FromMilliseconds(900);

    /// <summary>One request is sent this often as a trial. Even if it hangs until its deadline, it ends while the last failure still stands.</summary>
    private static readonly TimeSpan s_trialEvery = TimeSpan.FromMilliseconds(400);

    private readonly Dictionary<(ReplicaSetId, ConsistencyLevel, RequestKind), Failure> _failures = [];

    /// <summary>The reason why a new request fails at once; null if it is sent.</summary>
    public string? Reject(CqlRequest request, TimeSpan now)
    {
        if (!_failures.TryGetValue(KeyOf(request), out Failure? failure) || now - failure.Began >= s_failureLasts)
        {
            return null;
        }

        if (now - failure.LastTrial < s_trialEvery)
        {
            return failure.Reason;
        }

        failure.LastTrial = now;
        return null;
    }

    /// <summary>A request that was sent during the outage has ended.</summary>
    public void Ended(CqlRequest request, CqlOutcome outcome, string? reason)
    {
        if (outcome == CqlOutcome.Success)
        {
            _failures.Remove(KeyOf(request)); // a read of one replica does not end the outage
        }
        else if (outcome is CqlOutcome.Unavailable or CqlOutcome.DeadlineExceeded)
        {
            string text = $"no data centre has had a quorum for {After.TotalSeconds:0} s or more; the last request: {reason}";

            // A newer trial may be under way. If it were forgotten, two series of trials would run side by side.
            TimeSpan lastTrial = TimeSpan.Max(
                request.Plan.Started,
                _failures.GetValueOrDefault(KeyOf(request))?.LastTrial ?? TimeSpan.Zero
            );
            _failures[KeyOf(request)] = new Failure(request.Plan.Started, text) { LastTrial = lastTrial };
        }
    }

    /// <summary>The ring has changed, so that replica sets have new numbers.</summary>
    public void Clear() => _failures.Clear();

    private static (ReplicaSetId, ConsistencyLevel, RequestKind) KeyOf(CqlRequest request) =>
        (request.Set, request.Statement.Consistency, request.Kind);

    private sealed class Failure(TimeSpan began, string reason)
    {
        public TimeSpan Began { get; } = began;

        public string Reason => reason;

        public TimeSpan LastTrial { get; set; }
    }
}
