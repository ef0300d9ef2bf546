using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>The decision after a failed attempt.</summary>
internal enum RetryDecision
{
    /// <summary>Another coordinator gets the request.</summary>
    Retry,

    /// <summary>Another coordinator gets the request when <see cref="RetryPolicy.UnavailableBudget"/> has room.</summary>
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

    /// <summary>A request that has reached so many coordinators is a trial again only after a pause.</summary>
    private const int TrialsPauseFrom = 3;

    /// <summary>The part of a token that a request adds to the budget of its kind.</summary>
    private const double Share = 1.0 / 6;

    /// <summary>The part of a token that a request adds to the budget of its range. It is larger, because these attempts are likely to help.</summary>
    private const double RangeShare = 0.5;

    /// <summary>
    /// With at most this many requests in ten seconds, a kind is quiet. A request must then find out by itself that a stall is over, because no
    /// other request may come before its deadline.
    /// </summary>
    private const int QuietRequestsMax = 8;

    /// <summary>The reserve of a busier kind, for each request of ten seconds. With <see cref="Share"/>, a stall stays below 1.5 times its load.</summary>
    private const double ReserveShare = 0.25;

    /// <summary>It lets a single request try again until its deadline, and adds a token within the default deadline.</summary>
    private static readonly Reserve s_quietReserve = new(Tokens: 12, TokensPerSecond: 0.5);

    /// <summary>A range with few requests can try two more coordinators within a deadline, and so finds one that has recovered.</summary>
    private static readonly Reserve s_rangeReserve = new(Tokens: 36, TokensPerSecond: 1);

    /// <summary>In a larger ring, several ranges share a budget.</summary>
    private const int RangeBudgets = 1024;

    /// <summary>The pause is the request's age at its last attempt, within these limits. Its tokens then last until its deadline.</summary>
    private static readonly (TimeSpan Min, TimeSpan Max) s_trialPause = (TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(500));

    /// <summary>For each kind of request. These alone pay while no coordinator serves that kind.</summary>
    private readonly AttemptBudget[] _budgets = [.. Enum.GetValues<RequestKind>().Select(_ => new AttemptBudget(Share))];

    /// <summary>
    /// For each kind and range. These pay only while some requests of the kind are served. So neither a stall that has just ended nor a stall of
    /// other ranges leaves a request without its retry.
    /// </summary>
    private readonly AttemptBudget?[] _rangeBudgets = new AttemptBudget?[RangeBudgets];

    /// <summary>The requests of each kind in the last ten seconds.</summary>
    private readonly SlidingWindow _requests = new(TimeSpan.FromSeconds(10), RequestKinds.Count);

    /// <summary>When an attempt of each kind was last served.</summary>
    private readonly TimeSpan[] _servedAt = new TimeSpan[RequestKinds.Count];

    /// <summary>For retries after errors that cost the replicas nothing, such as Unavailable.</summary>
    public RetryBudget UnavailableBudget { get; } = new(share: 0.5, perSecond: 100, s_window);

    /// <summary>For second attempts that may not be needed. They are few, because a slow cluster must not get more work.</summary>
    public RetryBudget SpareBudget { get; } = new(share: 0.025, perSecond: 0.25, TimeSpan.FromSeconds(10));

    /// <summary>A new request: budgets are a share of them.</summary>
    public void Request(CqlRequest request, bool isSent, TimeSpan now)
    {
        _requests.Add(now, (int)request.Kind);
        BudgetOf(request).Request(now, isSent);
        RangeBudgetOf(request).Request(now, isSent);
        SpareBudget.Request(now);
        UnavailableBudget.Request(now);
    }

    /// <summary>Extra attempts that the emptier one of the budgets for reads and for writes allows now.</summary>
    public double Remaining(TimeSpan now) => Math.Min(Remaining(RequestKind.LocalRead, now), Remaining(RequestKind.LocalWrite, now));

    /// <summary>True if the request's next attempt is its first that costs the replicas work, or if the budget has a token for it.</summary>
    public bool CanPay(CqlRequest request, TimeSpan now) => request.CostlyAttempts == 0 || Payer(request, now) is not null;

    /// <summary>True if the request's range has a token for an attempt at a coordinator that serves the range.</summary>
    public bool CanRangePay(CqlRequest request, TimeSpan now) => RangeBudgetOf(request).Remaining(now, s_rangeReserve) >= 1;

    /// <summary>True if requests compete for the tokens, so that each of them can expect only one.</summary>
    public bool IsScarce(CqlRequest request, TimeSpan now) => Remaining(request.Kind, now) < s_quietReserve.Tokens / 2;

    /// <summary>An attempt was served.</summary>
    public void Served(CqlAttempt attempt, TimeSpan now)
    {
        _servedAt[(int)attempt.Kind] = now;
        if (attempt.Request is { } request)
        {
            // Each retry that helps pays for a second one. So the requests that waited for the end of a fault soon go on together.
            RangeBudgetOf(request).Add(request.CostlyAttempts > 1 ? 1 : 0);
            ReturnToken(request);
        }
    }

    /// <summary>An attempt is about to be sent.</summary>
    public void Sending(CqlRequest request, TimeSpan now)
    {
        request.PaidBy = request.CostlyAttempts == 0 ? null : Payer(request, now) ?? RangeBudgetOf(request);
        request.PaidBy?.Take();
        request.CostlyAttempts++;
        request.LastSent = now;
        request.LacksBudget = false;
    }

    /// <summary>An attempt has reached no replica after all.</summary>
    public static void Spared(CqlRequest request)
    {
        request.CostlyAttempts--;
        ReturnToken(request);
    }

    /// <summary>Decides after a failed attempt.</summary>
    public RetryDecision After(AttemptOutcome result, CqlRequest request, TimeSpan now)
    {
        if (!options.RetryOn.Contains(result))
        {
            return result is AttemptOutcome.Refused or AttemptOutcome.OutOfSpace or AttemptOutcome.Unauthorized ? RetryDecision.Refuse : RetryDecision.Fail;
        }

        if (result.IsUnsent() && request.Unavailables > UnavailableElsewhereMax)
        {
            return RetryDecision.NoCoordinatorServes;
        }

        if (request is { FailsAsWrite: true, WriteErrors: >= FailingWrites.AtOnceMax })
        {
            return RetryDecision.NoCoordinatorServes;
        }

        // The first retry never waits for this budget, so that one blind coordinator fails no request.
        bool isFree = !result.SparesReplicas() || request.Retries == 0 || request.IsTrial;
        return isFree || UnavailableBudget.TryTake(now) ? RetryDecision.Retry : RetryDecision.RetryLater;
    }

    /// <summary>Returns the token of the newest attempt, because the attempt was not in vain or has cost nothing.</summary>
    private static void ReturnToken(CqlRequest request)
    {
        request.PaidBy?.Add(1);
        request.PaidBy = null;
    }

    private AttemptBudget? Payer(CqlRequest request, TimeSpan now)
    {
        if (MustHoldBack(request, now))
        {
            return null;
        }

        // Further attempts leave some tokens to the second attempts of other requests, which are more likely to help.
        double kept = request.CostlyAttempts > 1 ? ReserveOf(request.Kind, now).Tokens / 6 : 0;
        if (Remaining(request.Kind, now) >= 1 + kept)
        {
            return BudgetOf(request);
        }

        // Any served request is a weak sign that an attempt will help. So most of the range's reserve is kept for coordinators that serve the range.
        AttemptBudget range = RangeBudgetOf(request);
        bool isAnyServed = _servedAt[(int)request.Kind] > request.LastSent;
        return isAnyServed && range.Remaining(now, s_rangeReserve) >= 1 + (s_rangeReserve.Tokens * 2 / 3) ? range : null;
    }

    private double Remaining(RequestKind kind, TimeSpan now) => _budgets[(int)kind].Remaining(now, ReserveOf(kind, now));

    private Reserve ReserveOf(RequestKind kind, TimeSpan now)
    {
        int requests = _requests.Sum(now, (int)kind);
        return requests <= QuietRequestsMax
            ? s_quietReserve
            : new Reserve(Math.Min(s_quietReserve.Tokens, requests * ReserveShare), TokensPerSecond: 0);
    }

    /// <summary>True if the request must not spend more tokens now on a range that no coordinator serves.</summary>
    private static bool MustHoldBack(CqlRequest request, TimeSpan now) => request switch
    {
        { IsInLongOutage: true } => request.CostlyAttempts >= LongOutage.AttemptsMax,
        { IsTrial: true, CostlyAttempts: >= TrialsPauseFrom, Out.Count: 0 } =>
            now - request.LastSent < TimeSpan.Min(TimeSpan.Max(request.LastSent - request.Plan.Started, s_trialPause.Min), s_trialPause.Max),
        _ => false,
    };

    private AttemptBudget BudgetOf(CqlRequest request) => _budgets[(int)request.Kind];

    private AttemptBudget RangeBudgetOf(CqlRequest request) =>
        _rangeBudgets[request.Kind.KeyWith(request.Set) % RangeBudgets] ??= new AttemptBudget(RangeShare);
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
    public bool HasRoom(TimeSpan now) => Remaining(now) >= 1;

    public void Take(TimeSpan now) => _counts.Add(now, kind: 1);

    /// <summary>Extra attempts that are still allowed now.</summary>
    public double Remaining(TimeSpan now) => Allowed(now) - _counts.Sum(now, kind: 1);

    private double Allowed(TimeSpan now) => (_counts.Sum(now, kind: 0) * share) + (perSecond * window.TotalSeconds);
}
