using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Telemetry;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// Sends requests to coordinators, and decides about retries and waits. Synchronous, under the lock.
/// </summary>
internal sealed class RequestExecutor
{
    public const string Closing = "the client is closing";

    private readonly ClusterLock _core;
    private readonly CqlClusterOptions _options;
    private readonly DataCenters _dataCenters;
    private readonly LoadBalancingPolicy _loadBalancing;
    private readonly ClientMetrics _telemetry;
    private readonly Contradictions _contradictions;
    private readonly AttemptTable _attempts;
    private readonly SpeculativeExecutionPolicy _speculation;
    private readonly RetryPolicy _policy;
    private readonly LongOutage _longOutage = new();
    private readonly List<CqlRequest> _due = [];
    private readonly List<CqlRequest> _over = [];
    private long _bytes;

    public RequestExecutor(
        ClusterLock core, CqlClusterOptions options, DataCenters dataCenters, Random random, ClientMetrics telemetry)
    {
        _core = core;
        _options = options;
        _dataCenters = dataCenters;
        _loadBalancing = new LoadBalancingPolicy(core, options, dataCenters, random);
        _telemetry = telemetry;
        _policy = new RetryPolicy(options);
        Waiting = new RequestQueue(core, options, dataCenters, _policy, telemetry);
        _contradictions = new Contradictions(core, telemetry);
        _attempts = new AttemptTable(this, core, options.Keyspace);
        _speculation = new SpeculativeExecutionPolicy(core, options, dataCenters, _loadBalancing, this, _policy, telemetry);
    }

    /// <inheritdoc cref="CqlClusterOptions.PreparesMax"/>
    public int PreparesMax => _options.PreparesMax;

    /// <summary>True after <see cref="Close"/>.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Requests that are under way.</summary>
    public int Requests { get; private set; }

    /// <summary>Requests that cannot be sent now.</summary>
    public RequestQueue Waiting { get; }

    /// <summary>True while requests hang, or wait for a range that no coordinator serves.</summary>
    public bool NeedsCoordinators => Waiting.OpenCircuits > 0 || _speculation.IsHanging;

    /// <summary>True during a <see cref="LongOutage"/>.</summary>
    public bool IsInLongOutage => _options.QueueRequests && _dataCenters.AreUnservedFor(LongOutage.After);

    /// <summary>Retries that the budget allows now.</summary>
    public double RetriesLeft => _policy.Remaining(_core.Now);

    /// <summary>A new request.</summary>
    public void Begin(CqlRequest request)
    {
        TimeSpan now = _core.Now;
        request.IsInLongOutage = IsInLongOutage;
        request.Started(now, request.IsInLongOutage ? TimeSpan.Min(_options.Deadline, LongOutage.Deadline) : _options.Deadline);
        _bytes += request.ValueBytes.Length;
        if (++Requests > _options.RequestsMax || _bytes > _options.RequestBytesMax || IsClosed)
        {
            Complete(request, IsClosed ? CqlOutcome.Unavailable : CqlOutcome.Overloaded, IsClosed ? Closing : "too many requests are under way");
            return;
        }

        if (request.Statement.IsOptional && _options.QueueRequests && _dataCenters.InUse.IsSlowerThan(request.Plan.Total))
        {
            Complete(request, CqlOutcome.Overloaded, "the cluster is too slow to respond in time");
            return;
        }

        request.Set = SetOf(request);
        request.State = RequestState.Running;
        string? rejection = request.IsInLongOutage ? _longOutage.Reject(request, now) : null;
        _policy.Request(request, isSent: rejection is null, now);
        if (rejection is not null)
        {
            Complete(request, CqlOutcome.Unavailable, rejection);
        }
        else if (request.IsInLongOutage || !Waiting.IsOpen(request.Set, request.Statement.Consistency))
        {
            Next(request);
        }
        else if (_loadBalancing.AheadOfWaiting(request) is not { } coordinator || !TrySend(request, coordinator, isSecond: false))
        {
            Wait(request);
        }
    }

    /// <summary>The caller gave up.</summary>
    public void Cancel(CqlRequest request)
    {
        using ClusterLock.Scope held = _core.Enter();
        if (!request.IsDone)
        {
            Complete(request, CqlOutcome.Cancelled, "the caller gave up");
        }
    }

    /// <summary>An attempt was answered with a result.</summary>
    public void Served(CqlAttempt attempt, in Envelope response)
    {
        TimeSpan now = _core.Now;
        TimeSpan latency = now - attempt.Sent;
        Coordinator coordinator = attempt.Coordinator;

        // Reads the response first: if it is not valid, the coordinator has not served the request.
        CqlRows? rows = attempt.Request is { Statement: var statement, StatementNumber: var number }
            ? ResponseReader.ReadResult(response, attempt.Connection.Prepared[number], statement.Columns)
            : null;
        CqlTracing.End(attempt.Span, AttemptOutcome.Success);
        _speculation.OnResponse(attempt, latency);
        coordinator.NewestServed = Math.Max(coordinator.NewestServed, attempt.Number);
        coordinator.OnResponse(attempt.Set, attempt.Level, latency, now);
        coordinator.Latest.Served(attempt, now);
        _policy.Served(attempt, now);
        coordinator.Count(AttemptOutcome.Success, attempt.IsLastResort);
        if (attempt.Request is not { } request)
        {
            _attempts.Release(attempt);
            return;
        }

        request.Out.Remove(attempt);
        _attempts.Release(attempt);
        _contradictions.Served(request, coordinator);
        request.DetachAttempts(coordinator);
        Complete(request, CqlOutcome.Success, null, rows);
        RangeServed(request.Set, request.Statement.Consistency, coordinator);
    }

    /// <summary>An attempt failed.</summary>
    public void Failed(CqlAttempt attempt, AttemptOutcome result, int required, int alive, string message)
    {
        CqlTracing.End(attempt.Span, result);
        CoordinatorPool pool = attempt.Coordinator.Pool;
        attempt.Coordinator.NotServed(attempt.Set, attempt.Level, result, isAwaited: attempt.Request is not null, _core.Now);
        attempt.Coordinator.Latest.NotServed(attempt);
        attempt.Coordinator.Count(result, attempt.IsLastResort);
        FailedAttempt failure = new(attempt.Coordinator, result, required, alive, attempt.Sent);
        if (attempt.Request is not { } request)
        {
            _contradictions.OvertakenFailed(attempt, failure);
            _attempts.Release(attempt);
            pool.ReportStateChanges();
            return;
        }

        _telemetry.Failed(attempt, request, result);
        request.Out.Remove(attempt);
        _attempts.Release(attempt);
        request.Note(failure, message);
        if (result.SparesReplicas())
        {
            RetryPolicy.Spared(request);
        }

        pool.ReportStateChanges();
        if (request.State == RequestState.Running)
        {
            Follow(request, result);
        }

        Speculate(request);
    }

    /// <summary>Ends an attempt that is no evidence about its coordinator.</summary>
    public void Dropped(CqlAttempt attempt)
    {
        CqlTracing.End(attempt.Span, AttemptOutcome.Success);
        _attempts.Release(attempt);
    }

    /// <summary>A request or a probe shows that a coordinator serves a range again. Requests that wait for the range go on there.</summary>
    public void RangeServed(ReplicaSetId set, ConsistencyLevel level, Coordinator by)
    {
        if (by.Pool != _dataCenters.InUse || !Waiting.IsOpen(set, level))
        {
            return;
        }

        _speculation.CircuitClosed(_attempts, set, level, by);
        Release(Waiting.CloseCircuit(set, level), by);
    }

    /// <summary>The ring changed: sets have new numbers.</summary>
    public void RingChanged()
    {
        _attempts.Requests().ForEach(request => request.Set = SetOf(request));
        _longOutage.Clear();
        Release(Waiting.Clear(), null);
    }

    /// <summary>Another data centre is in use. Requests without a response from it are sent there, too.</summary>
    public void DataCenterChanged()
    {
        RingChanged();
        _attempts.Requests().FindAll(request => request.IsRunningOutside(_dataCenters.InUse)).ForEach(Next);
    }

    /// <summary>Ends late attempts, and sends speculative attempts, trials and delayed retries. Called every few milliseconds.</summary>
    public void Tick()
    {
        _attempts.FlushDelayed(); // first, because attempts that end now must not stay in the output
        _speculation.Tick(_attempts);
        _over.Clear();
        _due.Clear();
        Waiting.Tick(_over, _due);
        FailAll(_over);
        foreach (CqlRequest request in _due)
        {
            request.State = RequestState.Running;
            Next(request);
        }
    }

    /// <summary>Every tenth of a second.</summary>
    public void Measure() => _speculation.Measure();

    /// <summary>The client is closing: all requests fail.</summary>
    public void Close()
    {
        IsClosed = true;
        FailAll(Waiting.Clear());
        _attempts.Requests().ForEach(request => Complete(request, CqlOutcome.Unavailable, Closing));
    }

    /// <summary>True if the budget allows the request another attempt at any coordinator.</summary>
    public bool CanPay(CqlRequest request) => _policy.CanPay(request, _core.Now);

    /// <summary>
    /// While tokens are scarce, an extra attempt goes to a coordinator that serves the range, and the range may then pay for it. Returns null if
    /// the usual choice applies.
    /// </summary>
    public Coordinator? Promising(CqlRequest request)
    {
        if (request.CostlyAttempts == 0 || !_policy.IsScarce(request, _core.Now))
        {
            return null;
        }

        bool canPay = CanPay(request);
        return canPay || _policy.CanRangePay(request, _core.Now) ? _loadBalancing.ServingRange(request, mayAskAgain: !canPay) : null;
    }

    /// <summary>
    /// Sends an attempt that <see cref="CanPay"/> or <see cref="Promising"/> allows, and charges the budget. Returns false when the coordinator
    /// can take none now.
    /// </summary>
    public bool TrySend(CqlRequest request, Coordinator coordinator, bool isSecond)
    {
        _policy.Sending(request, _core.Now);
        bool isSent = _attempts.TrySend(request, coordinator, _speculation.NextAt(request, coordinator), isSecond);
        if (!isSent)
        {
            RetryPolicy.Spared(request);
        }

        return isSent;
    }

    /// <summary>If no retry has followed a failure, the remaining attempt may need a speculative one.</summary>
    private void Speculate(CqlRequest request)
    {
        if (request is { State: RequestState.Running, Out: [.., var newest] } && newest.NextAt == TimeSpan.MaxValue)
        {
            newest.NextAt = _speculation.NextAt(request, newest.Coordinator);
        }
    }

    /// <summary>Applies the retry policy to a failed attempt.</summary>
    private void Follow(CqlRequest request, AttemptOutcome result)
    {
        RetryDecision then = _policy.After(result, request, _core.Now);
        switch (then)
        {
            case RetryDecision.Retry when Waiting.TryYield(request):
            case RetryDecision.RetryLater when request.Out.Count > 0 || Waiting.TryDelay(request, Awaited.UnavailableBudget):
                break;
            case RetryDecision.Retry:
                request.Retries++;
                Next(request);
                break;
            case RetryDecision.NoCoordinatorServes:
                NoCoordinatorServed(request);
                break;
            case RetryDecision.Refuse or RetryDecision.Fail when request.Out.Count > 0:
                break; // another coordinator may still serve it
            case RetryDecision.Refuse:
                Complete(request, request.Refusal ?? CqlOutcome.Refused, request.LastError);
                break;
            default:
                Fail(request, then == RetryDecision.Fail ? request.LastError : null);
                break;
        }
    }

    private ReplicaSetId SetOf(CqlRequest request) => _dataCenters.InUse.Ring.SetOf(request.Token);

    /// <summary>The next attempt at the next coordinator, or the end.</summary>
    public void Next(CqlRequest request)
    {
        while (request.Plan.HasTimeAt(_core.Now))
        {
            if (_loadBalancing.Pick(request) is not { } picked)
            {
                NoCoordinatorServed(request);
                return;
            }

            if ((Promising(request) ?? (CanPay(request) ? picked : null)) is not { } coordinator)
            {
                WaitForBudget(request);
                return;
            }

            if (TrySend(request, coordinator, isSecond: false))
            {
                _telemetry.Retries += request.Attempts > 1 ? 1 : 0;
                return;
            }

            if (coordinator != picked)
            {
                WaitForBudget(request); // the same coordinator could be chosen again
                return;
            }
        }

        if (request.Out.Count == 0)
        {
            Fail(request);
        }
    }

    private void FailAll(List<CqlRequest> requests)
    {
        for (int i = 0; i < requests.Count; i++)
        {
            requests[i].State = RequestState.Running; // it has left the queue
            Fail(requests[i]);
        }
    }

    /// <summary>Ends a request that no coordinator served.</summary>
    private void Fail(CqlRequest request, string? reason = null) => Complete(
        request, request.LastTimedOut ? CqlOutcome.DeadlineExceeded : CqlOutcome.Unavailable, reason ?? request.Describe());

    private void Complete(CqlRequest request, CqlOutcome outcome, string? reason, CqlRows? rows = null)
    {
        Requests--;
        _bytes -= request.ValueBytes.Length;
        Waiting.Leave(request, outcome);
        request.DetachAttempts(null);
        if (request is { IsInLongOutage: true, Attempts: > 0 })
        {
            _longOutage.Ended(request, outcome, reason);
        }

        List<CqlRequest>? waited = null;
        if (request.IsTrial && outcome != CqlOutcome.Success)
        {
            Waiting.EndTrial(request, waited = []);
        }

        _telemetry.Ended(request.StatementNumber, outcome, _core.Now - request.Plan.Started);
        request.Finish(_core, new CqlResult(outcome, rows, reason));
        _dataCenters.InUse.ReportStateChanges();
        if (waited is not null)
        {
            FailAll(waited);
        }
    }

    /// <summary>All coordinators have been asked.</summary>
    private void NoCoordinatorServed(CqlRequest request)
    {
        if (request.Out.Count > 0 && !request.HasFailedWhileOthersAreLate)
        {
            return; // a response may come yet
        }

        if (request.Refusal is { } refusal)
        {
            Complete(request, refusal, request.LastError);
            return;
        }

        if (request.FailsAsWrite && !Waiting.IsOpen(request.Set, request.Statement.Consistency))
        {
            Pause(request);
            return;
        }

        if (_loadBalancing.IsAnyFull(request))
        {
            if (!Waiting.TryDelay(request, Awaited.Room))
            {
                Complete(request, CqlOutcome.Overloaded, "every coordinator has as many requests as it takes");
            }

            return;
        }

        if (!request.Statement.WaitsInOutage || !_options.QueueRequests)
        {
            if (request.Out.Count == 0)
            {
                Complete(request, CqlOutcome.Unavailable, request.LastError ?? "no coordinator is connected");
            }

            return;
        }

        Waiting.OpenCircuit(request);

        // Coordinators are asked again only after all of them have been asked.
        if (_loadBalancing.Pick(request) is null)
        {
            request.ForgetTries(_core.Now);
        }

        Wait(request);
    }

    /// <summary>Repeats a failing write later. See <see cref="FailingWrites"/>.</summary>
    private void Pause(CqlRequest request)
    {
        if (Waiting.TryPause(request))
        {
            if (_loadBalancing.Pick(request) is null)
            {
                request.ForgetTries(_core.Now);
            }
        }
        else if (request.Out.Count == 0 && !TryWaitForRoom(request) && !TryWaitForConnection(request))
        {
            Fail(request);
        }
    }

    /// <summary>Even without a pause, a failing write goes to several coordinators. It waits for one that is full.</summary>
    private bool TryWaitForRoom(CqlRequest request) =>
        request.WriteErrors < FailingWrites.AtOnceMax
        && _loadBalancing.IsAnyFull(request, orLastResort: true)
        && Waiting.TryDelay(request, Awaited.Room);

    /// <summary>One sick node explains the failures of the only connected coordinator. So the write waits briefly for a second one.</summary>
    private bool TryWaitForConnection(CqlRequest request) =>
        request.Statement.WaitsInOutage
        && !request.IsInLongOutage
        && _core.Now - request.Plan.Started < RangeCircuits<CqlRequest>.LateWaitMin
        && _loadBalancing.CountFailing(request).Connected < Math.Min(2, _dataCenters.InUse.All.Length)
        && Waiting.TryDelay(request, Awaited.NextAttempt);

    /// <summary>A coordinator could be asked, but the budget does not allow it now.</summary>
    private void WaitForBudget(CqlRequest request)
    {
        _telemetry.BudgetRefusals += request.LacksBudget ? 0 : 1;
        request.LacksBudget = true;
        if (request.Out.Count > 0)
        {
            Speculate(request);
        }
        else if (request.IsTrial && Waiting.IsOpen(request.Set, request.Statement.Consistency))
        {
            Wait(request, isUndecided: true); // a newer request is the next trial
        }
        else if (request.IsInLongOutage || IsOneOfManyFailingWrites(request) || !Waiting.TryDelay(request, Awaited.NextAttempt))
        {
            Fail(request);
        }
    }

    /// <summary>
    /// When writes have failed for long, the failures of other writes stand for the attempts that this one does not get. After a short wait, two
    /// failing coordinators are enough, because one sick node does not explain them.
    /// </summary>
    private bool IsOneOfManyFailingWrites(CqlRequest request)
    {
        if (!request.FailsAsWrite || !Waiting.DoWritesKeepFailing(request.Set))
        {
            return false;
        }

        (int connected, int failing) = _loadBalancing.CountFailing(request);
        bool hasWaited = _core.Now - request.Plan.Started >= RangeCircuits<CqlRequest>.LateWaitMin;
        return failing >= Math.Min(connected, FailingWrites.AtOnceMax) || (hasWaited && failing > 1);
    }

    /// <summary>Queues a request for its range.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isUndecided">True if a coordinator that was not asked may serve the range.</param>
    private void Wait(CqlRequest request, bool isUndecided = false)
    {
        if (request.IsInLongOutage)
        {
            if (request.Out.Count == 0)
            {
                Fail(request);
            }

            return;
        }

        if (!request.Statement.WaitsInOutage)
        {
            Complete(request, CqlOutcome.Unavailable, "nobody can serve the range");
            return;
        }

        List<CqlRequest> failed = [];
        if (!Waiting.TryEnter(request, failed, isUndecided || request.Out.Count > 0 || _dataCenters.InUse.IsConnecting))
        {
            Fail(request);
        }

        FailAll(failed);
    }

    private void Release(List<CqlRequest> released, Coordinator? by)
    {
        foreach (CqlRequest request in released)
        {
            // The ring may have changed since, and with it the number of the range.
            request.Set = SetOf(request);
            request.ForgetTries(_core.Now);
            request.Preferred = by;
            request.State = RequestState.Running;
            Next(request);
        }
    }
}
