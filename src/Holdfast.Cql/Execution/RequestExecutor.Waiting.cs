using Holdfast.Cql.Coordinators;

namespace Holdfast.Cql.Execution;

// Decides whether a request that no coordinator served waits or fails.
internal sealed partial class RequestExecutor
{
    /// <summary>All coordinators have been asked.</summary>
    private void NoCoordinatorServed(Request request)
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
            if (!Waiting.TryDelay(request, budget: null))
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
    private void Pause(Request request)
    {
        if (Waiting.TryPause(request, _policy.Budget))
        {
            if (_loadBalancing.Pick(request) is null)
            {
                request.ForgetTries(_core.Now);
            }
        }
        else if (request.Out.Count == 0 && !TryWaitForRoom(request))
        {
            Fail(request);
        }
    }

    /// <summary>Even without a pause, a failing write goes to several coordinators. It waits for one that is full.</summary>
    private bool TryWaitForRoom(Request request) =>
        request.WriteErrors < FailingWrites.AtOnceMax
        && _loadBalancing.IsAnyFull(request, orLastResort: true)
        && Waiting.TryDelay(request, budget: null);

    private void Wait(Request request)
    {
        if (!request.Statement.WaitsInOutage)
        {
            Complete(request, CqlOutcome.Unavailable, "nobody can serve the range");
            return;
        }

        List<Request> failed = [];
        if (!Waiting.TryEnter(request, failed, isUndecided: request.Out.Count > 0 || _dataCenters.InUse.IsConnecting))
        {
            Fail(request);
        }

        FailAll(failed);
    }

    private void Release(List<Request> released, Coordinator? by)
    {
        foreach (Request request in released)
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
