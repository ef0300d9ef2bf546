using Holdfast.Engines.Cassandra.Cql.Coordinators;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

// Decides whether a request that no coordinator served waits or fails.
internal sealed partial class RequestExecutor
{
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
