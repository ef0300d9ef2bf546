using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Telemetry;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>Sends attempts, and keeps those that have no response yet.</summary>
internal sealed class AttemptTable(RequestExecutor executor, ClusterLock core, string keyspace)
{
    private readonly CqlTracing _spans = new(keyspace);
    private readonly List<CqlAttempt> _out = new(256);
    private readonly Stack<CqlAttempt> _free = new(256);

    public int Count => _out.Count;

    public CqlAttempt this[int index] => _out[index];

    /// <summary>The requests of these attempts, each once.</summary>
    public List<CqlRequest> Requests() => [.. _out.Select(attempt => attempt.Request).OfType<CqlRequest>().Distinct()];

    /// <summary>Sends one attempt. Returns false if the coordinator can take none now.</summary>
    /// <param name="request">The request.</param>
    /// <param name="coordinator">The coordinator.</param>
    /// <param name="nextAt">When a second attempt beside it is considered.</param>
    /// <param name="isSecond">True for a second attempt.</param>
    public bool TrySend(CqlRequest request, Coordinator coordinator, TimeSpan nextAt, bool isSecond)
    {
        request.Try(coordinator);
        CqlAttempt attempt = _free.TryPop(out CqlAttempt? free) ? free : new CqlAttempt(executor) { Index = -1 };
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
    public void Release(CqlAttempt attempt)
    {
        if (attempt.Index >= 0)
        {
            CqlAttempt last = _out[^1];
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
