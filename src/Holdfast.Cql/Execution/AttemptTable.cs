using Holdfast.Cql.Coordinators;
using Holdfast.Cql.Core;
using Holdfast.Cql.Telemetry;

namespace Holdfast.Cql.Execution;

/// <summary>Sends attempts, and keeps those that have no response yet.</summary>
internal sealed class AttemptTable(RequestExecutor executor, ClusterLock core, string keyspace)
{
    private readonly RequestTracing _spans = new(keyspace);
    private readonly List<Attempt> _out = new(256);
    private readonly Stack<Attempt> _free = new(256);

    public int Count => _out.Count;

    public Attempt this[int index] => _out[index];

    /// <summary>The requests of these attempts, each once.</summary>
    public List<Request> Requests() => [.. _out.Select(attempt => attempt.Request).OfType<Request>().Distinct()];

    /// <summary>Sends one attempt. Returns false if the coordinator can take none now.</summary>
    /// <param name="request">The request.</param>
    /// <param name="coordinator">The coordinator.</param>
    /// <param name="nextAt">When a second attempt beside it is considered.</param>
    /// <param name="isSecond">True for a second attempt.</param>
    public bool TrySend(Request request, Coordinator coordinator, TimeSpan nextAt, bool isSecond)
    {
        request.Try(coordinator);
        Attempt attempt = _free.TryPop(out Attempt? free) ? free : new Attempt(executor) { Index = -1 };
        attempt.Begin(request, coordinator, core.Now, nextAt);
        if (attempt.Connection.Prepared[request.StatementNumber] is not { } prepared
            || !attempt.Connection.TryTake(attempt, out short stream, mayUseReserve: request is { ProvesQuorum: true, Attempts: 0 }))
        {
            Release(attempt);
            return false;
        }

        attempt.Stream = stream;
        attempt.Span = _spans.Begin(request.Caller, request.Statement, coordinator, ++request.Attempts, isSecond);
        attempt.Index = _out.Count;
        _out.Add(attempt);
        request.Out.Add(attempt);
        attempt.Write(request, prepared);
        return true;
    }

    /// <summary>Sends the attempts that wait to share a send.</summary>
    public void FlushDelayed() => _out.ForEach(static attempt => attempt.Connection.FlushDelayed());

    /// <summary>The attempt has ended. The last one of the list takes its place.</summary>
    public void Release(Attempt attempt)
    {
        if (attempt.Index >= 0)
        {
            Attempt last = _out[^1];
            _out[attempt.Index] = last;
            last.Index = attempt.Index;
            _out.RemoveAt(_out.Count - 1);
            attempt.Index = -1;
        }

        bool shared = attempt.IsShared;
        attempt.Clear();
        if (!shared && _free.Count < 1024)
        {
            _free.Push(attempt);
        }
    }
}
