using Holdfast.Cql.Health;

namespace Holdfast.Cql.Execution;

/// <summary>The decision after a failed attempt.</summary>
internal enum RetryDecision
{
    /// <summary>Another coordinator gets the request. The budget has paid for it.</summary>
    Retry,

    /// <summary>Another coordinator gets the request when the budget has room.</summary>
    RetryLater,

    /// <summary>Enough coordinators could not reach the replicas, or have failed a write.</summary>
    NoCoordinatorServes,

    /// <summary>The request itself is wrong.</summary>
    Refuse,

    /// <summary>The request fails.</summary>
    Fail,
}

/// <summary>Decides after each failed attempt, and limits the retries.</summary>
/// <remarks>
/// A node that cannot read the permissions wrongly answers Unauthorized. So such a request fails only if all nodes refuse it.
/// </remarks>
internal sealed class RetryPolicy(CqlClusterOptions options)
{
    /// <summary>Other coordinators that are asked at once after an Unavailable: with the first one, four agree.</summary>
    private const int UnavailableElsewhereMax = 3;

    /// <summary>Outcomes after which another coordinator may serve the request. Requests have their own timestamp, so each can be repeated.</summary>
    public static readonly IReadOnlyCollection<AttemptOutcome> Retryable =
        [.. Enum.GetValues<AttemptOutcome>().Except([AttemptOutcome.Success, AttemptOutcome.Refused, AttemptOutcome.OutOfSpace])];

    /// <summary>Shorter than a deadline, so that requests that used up the budget during an outage get a retry after it.</summary>
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(2);

    private readonly RetryBudget _unavailable = new(share: 0.5, perSecond: 100, s_window);

    /// <summary>
    /// For all errors except Unavailable, which costs the replicas nothing. With 10 a second, a quiet instance failed requests while three of
    /// five coordinators hung.
    /// </summary>
    public RetryBudget Budget { get; } = new(share: 0.2, perSecond: 100, s_window);

    /// <summary>For second attempts that may not be needed. They are few, because a slow cluster must not get more work.</summary>
    public RetryBudget SpareBudget { get; } = new(share: 0.025, perSecond: 0.25, TimeSpan.FromSeconds(10));

    /// <summary>A new request: budgets are a share of them.</summary>
    public void Request(TimeSpan now)
    {
        Budget.Request(now);
        SpareBudget.Request(now);
        _unavailable.Request(now);
    }

    /// <summary>Decides after a failed attempt. Returns the budget that a delayed retry waits for.</summary>
    public (RetryDecision Then, RetryBudget Budget) After(AttemptOutcome result, Request request, TimeSpan now)
    {
        if (!options.RetryOn.Contains(result))
        {
            return (result is AttemptOutcome.Refused or AttemptOutcome.OutOfSpace or AttemptOutcome.Unauthorized ? RetryDecision.Refuse : RetryDecision.Fail, Budget);
        }

        bool isUnsent = result.IsUnsent();
        if (isUnsent && request.Unavailables > UnavailableElsewhereMax)
        {
            return (RetryDecision.NoCoordinatorServes, Budget);
        }

        if (request is { FailsAsWrite: true, WriteErrors: >= FailingWrites.AtOnceMax })
        {
            return (RetryDecision.NoCoordinatorServes, Budget);
        }

        RetryBudget budget = isUnsent ? _unavailable : Budget;

        // The first retry needs no budget, so that one sick coordinator fails no request.
        bool isFree = request.Retries == 0 || request.IsTrial;
        return (isFree || budget.TryTake(now) ? RetryDecision.Retry : RetryDecision.RetryLater, budget);
    }
}

/// <summary>
/// Limits extra attempts to a share of the requests plus a fixed rate, so that retries do not overload a cluster that fails everything (as the
/// retry budget of Finagle).
/// </summary>
/// <param name="share">Extra attempts per request, 0 to 1.</param>
/// <param name="perSecond">Extra attempts a second besides.</param>
/// <param name="window">The time both are taken over.</param>
internal sealed class RetryBudget(double share, double perSecond, TimeSpan window)
{
    private readonly SlidingWindow _counts = new(window, kinds: 2);

    public void Request(TimeSpan now) => _counts.Add(now, kind: 0);

    /// <summary>Takes one extra attempt if there is room for it.</summary>
    public bool TryTake(TimeSpan now)
    {
        bool hasRoom = HasRoom(now);
        if (hasRoom)
        {
            Take(now);
        }

        return hasRoom;
    }

    /// <summary>True while one more extra attempt is allowed.</summary>
    /// <param name="now">The time.</param>
    /// <param name="leave">The share of the budget that is left for others.</param>
    public bool HasRoom(TimeSpan now, double leave = 0) => Remaining(now) - (Allowed(now) * leave) >= 1;

    public void Take(TimeSpan now) => _counts.Add(now, kind: 1);

    /// <summary>Extra attempts that are still allowed now.</summary>
    public double Remaining(TimeSpan now) => Allowed(now) - _counts.Sum(now, kind: 1);

    private double Allowed(TimeSpan now) => (_counts.Sum(now, kind: 0) * share) + (perSecond * window.TotalSeconds);
}
