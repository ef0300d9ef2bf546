using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Telemetry;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>What a delayed request waits for.</summary>
internal enum Awaited
{
    /// <summary>A coordinator that has room.</summary>
    Room,

    /// <summary>Room in <see cref="RetryPolicy.UnavailableBudget"/>.</summary>
    UnavailableBudget,

    /// <summary>The end of its pause, or a token of its <see cref="AttemptBudget"/>. The executor checks the budget when the request goes on.</summary>
    NextAttempt,
}

/// <summary>
/// Requests that cannot be sent now: no coordinator serves their range, the retry budget is empty, or all coordinators have as many requests as they
/// can take.
/// </summary>
/// <remarks>
/// Of requests without a budget or a coordinator, the newest goes first. An overloaded cluster then serves most requests in time. The oldest first
/// would make all of them late (B. Maurer, "Fail at Scale", ACM Queue 2015).
/// </remarks>
internal sealed class RequestQueue(ClusterLock core, CqlClusterOptions options, DataCenters dataCenters, RetryPolicy policy, ClientMetrics telemetry)
{
    /// <summary>Delayed requests are looked at this often.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private readonly RangeCircuits<CqlRequest> _circuits = new();
    private readonly FailingWrites _writes = new();

    private readonly List<(CqlRequest Request, Awaited What)> _delayed = [];

    private TimeSpan _lookAt;

    public int Count => _circuits.Waiters + _delayed.Count;

    /// <summary>Ranges that no coordinator serves now, by consistency level.</summary>
    public int OpenCircuits => _circuits.Count;

    /// <inheritdoc cref="RangeCircuits{T}.Ranges"/>
    public int UnservedRanges => _circuits.Ranges;

    /// <summary>Why writes fail that reach enough replicas; null if they do not.</summary>
    public string? WriteProblem => _writes.Reason(core.Now);

    public int OpenCircuitsAt(ConsistencyLevel level) => _circuits.CountAt(level);

    public bool IsOpen(ReplicaSetId set, ConsistencyLevel level) => _circuits.IsOpen(set, level);

    /// <inheritdoc cref="FailingWrites.IsLasting"/>
    public bool DoWritesKeepFailing(ReplicaSetId set) => _writes.IsLasting(set, core.Now);

    /// <summary>All coordinators were asked: from now on, requests for the range wait.</summary>
    public void OpenCircuit(CqlRequest request)
    {
        if (_circuits.TryOpen(request.Set, request.Statement.Consistency, core.Now))
        {
            telemetry.CircuitOpened(request, request.LastError ?? "no coordinator is connected");
        }
    }

    /// <summary>Queues a request whose range no coordinator serves. Returns false if the request has to fail.</summary>
    /// <param name="request">The request.</param>
    /// <param name="failed">Receives other requests that have to fail, because this one was their trial.</param>
    /// <param name="isUndecided">True while a host that has not answered yet may serve the range.</param>
    public bool TryEnter(CqlRequest request, List<CqlRequest> failed, bool isUndecided)
    {
        bool waits = options.QueueRequests
            && _circuits.TryWait(request.Set, request.Statement.Consistency, request, request.IsTrial, core.Now, isUndecided);
        request.State = waits ? RequestState.Waiting : RequestState.Running;
        EndTrial(request, failed, isUndecided);
        return waits;
    }

    /// <summary>Ends the trial, if the request was one.</summary>
    public void EndTrial(CqlRequest request, List<CqlRequest> failed, bool isUndecided = false)
    {
        if (request.IsTrial)
        {
            request.IsTrial = false;
            _circuits.TrialFailed(request.Set, request.Statement.Consistency, request.TrialBegan, core.Now, failed, isUndecided);
        }
    }

    /// <summary>Queues a request until the budget has room for its retry, or until a coordinator has room. Returns false if it has to fail.</summary>
    public bool TryDelay(CqlRequest request, Awaited what)
    {
        telemetry.BudgetRefusals += what == Awaited.UnavailableBudget ? 1 : 0;
        bool waits = options.QueueRequests && request.Plan.HasTimeAt(core.Now);
        if (waits)
        {
            _delayed.Add((request, what));
            request.State = RequestState.Waiting;
        }

        return waits;
    }

    /// <summary>
    /// Queues a retry while other requests wait for a coordinator with room. A newer request has more time left for a slow response.
    /// </summary>
    public bool TryYield(CqlRequest request)
    {
        if (request.IsTrial || !_delayed.Exists(static one => one.What == Awaited.Room) || !TryDelay(request, Awaited.Room))
        {
            return false;
        }

        request.Retries++;
        return true;
    }

    /// <summary>
    /// Queues a failing write for a pause, and then until the budget has room. Returns false if it has to fail.
    /// </summary>
    public bool TryPause(CqlRequest request)
    {
        if (!options.QueueRequests || !request.Statement.WaitsInOutage
            || _writes.NextAttemptAt(request.Set, request.Plan, request.Pauses, core.Now) is not { } next)
        {
            return false;
        }

        request.Pauses++;
        request.PausedUntil = next;
        request.State = RequestState.Waiting;
        _delayed.Add((request, Awaited.NextAttempt));
        return true;
    }

    /// <summary>The request has ended.</summary>
    public void Leave(CqlRequest request, CqlOutcome outcome)
    {
        if (request is { Timestamp: not null, Statement.IsOptional: false } || outcome == CqlOutcome.OutOfSpace)
        {
            WriteEnded(request, outcome);
        }

        if (request.State == RequestState.Waiting)
        {
            _circuits.Leave(request.Set, request.Statement.Consistency, request);
            _delayed.RemoveAll(one => one.Request == request);
        }
    }

    /// <summary>A coordinator serves the range again. Returns the requests that waited for it.</summary>
    public List<CqlRequest> CloseCircuit(ReplicaSetId set, ConsistencyLevel level)
    {
        List<CqlRequest> released = [];
        if (_circuits.TryClose(set, level, released) && _circuits.Count == 0)
        {
            telemetry.CircuitsClosed();
        }

        return released;
    }

    /// <summary>Returns all requests: the ring has changed, or the client is closing.</summary>
    public List<CqlRequest> Clear()
    {
        List<CqlRequest> released = [];
        _circuits.Clear(released);
        _writes.Clear();
        telemetry.CircuitsClosed();
        released.AddRange(_delayed.Select(one => one.Request));
        _delayed.Clear();
        return released;
    }

    /// <summary>Every few milliseconds.</summary>
    /// <param name="failed">Receives requests that have to fail.</param>
    /// <param name="next">Receives requests that go on.</param>
    public void Tick(List<CqlRequest> failed, List<CqlRequest> next)
    {
        TimeSpan now = core.Now;
        if (_circuits.Count > 0)
        {
            _circuits.Tick(now, failed, next);
            foreach (CqlRequest trial in next)
            {
                trial.IsTrial = true;
                trial.TrialBegan = now;
                trial.Unavailables = 0;
                trial.Retries = 0;
            }

            if (_circuits.CloseUnused(now) && _circuits.Count == 0)
            {
                telemetry.CircuitsClosed();
            }
        }

        if (_delayed.Count > 0 && now >= _lookAt)
        {
            _lookAt = now + s_pause;
            _delayed.RemoveAll(one => TryLeave(one.Request, one.What, failed, next));
            next.Sort(static (a, b) => b.Plan.Started.CompareTo(a.Plan.Started));
        }
    }

    private void WriteEnded(CqlRequest request, CqlOutcome outcome)
    {
        if (outcome == CqlOutcome.Success)
        {
            _writes.Served(request.Set);
        }
        else if (outcome == CqlOutcome.OutOfSpace || (request.FailsAsWrite && outcome != CqlOutcome.Cancelled))
        {
            string reason = $"{request.Failures[^1].Result}: {request.LastError}";
            _writes.Failed(request.Set, reason, core.Now);
            telemetry.WriteFailed(reason);
        }
    }

    private bool TryLeave(CqlRequest request, Awaited what, List<CqlRequest> failed, List<CqlRequest> next)
    {
        if (core.Now < request.PausedUntil)
        {
            return false;
        }

        // A request whose response would come too late stays here. It is sent if the cluster recovers before its deadline.
        bool hasTime = request.Plan.HasTimeAt(core.Now);
        RetryBudget? budget = what == Awaited.UnavailableBudget ? policy.UnavailableBudget : null;
        if (hasTime && (dataCenters.InUse.IsSlowerThan(request.Plan.Deadline - core.Now) || budget?.TryTake(core.Now) == false))
        {
            return false;
        }

        if (hasTime && budget is not null)
        {
            request.Retries++;
        }

        (hasTime ? next : failed).Add(request);
        return true;
    }
}
