using Holdfast.Lab.Cluster.Coordination;

namespace Holdfast.Lab.Cluster.Clients;

/// <summary>
/// Requests wait here for a busy node, which serves one after another. A request whose client has gone costs as much as any other. The
/// node drops a request only when it has waited for longer than Cassandra's own timeout.
/// </summary>
internal sealed class RequestQueue(Node node, Lifeline life, RequestTimeouts timeouts)
{
    private readonly Queue<(TimeSpan Arrived, Func<RequestFacts> Facts, Action Serve, Action<RequestError> Drop)> waiting = new();
    private bool isWorking;

    public void Add(Func<RequestFacts> facts, Action serve, Action<RequestError> drop)
    {
        waiting.Enqueue((life.Now, facts, serve, drop));
        if (!isWorking)
        {
            isWorking = true;
            Work();
        }
    }

    private void Work()
    {
        while (waiting.TryDequeue(out var next))
        {
            if (Expired(life.Now - next.Arrived, next.Facts()) is { } error)
            {
                next.Drop(error);
                continue;
            }

            if (node.Troubles.TimePerRequest is var time && time > TimeSpan.Zero)
            {
                life.After(time, () =>
                {
                    next.Serve();
                    Work();
                });
                return;
            }

            next.Serve(); // the fault has healed
        }

        isWorking = false;
    }

    private RequestError? Expired(TimeSpan waited, RequestFacts request) =>
        waited <= (request.IsWrite ? timeouts.Write : timeouts.Read) ? null
        : request.IsWrite ? new WriteTimedOut(request.Level, 0, request.BlockFor(node.Datacenter))
        : new ReadTimedOut(request.Level, 0, request.BlockFor(node.Datacenter), DataPresent: false);
}
