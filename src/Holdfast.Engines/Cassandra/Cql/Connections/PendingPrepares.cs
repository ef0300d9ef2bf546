using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>Waits until a statement is prepared again.</summary>
internal interface IPreparedWaiter
{
    /// <summary>Called under the cluster's lock, with null if the statement is prepared.</summary>
    void PreparedAgain(CqlConnection connection, ErrorResponse? failure);
}

/// <summary>Prepares statements again that the server has forgotten: one PREPARE at a time for each, however many requests need it.</summary>
internal sealed class PendingPrepares(CqlConnection connection, ClusterLock core, ConnectionOptions options)
{
    private readonly Dictionary<int, PendingPrepare> _out = [];

    /// <param name="statement">The number of the statement.</param>
    /// <param name="waiter">Is called at the end; may be null.</param>
    public void Begin(int statement, IPreparedWaiter? waiter)
    {
        bool isNew = !_out.TryGetValue(statement, out PendingPrepare? preparation);
        preparation ??= new PendingPrepare(statement, core.Now, options.Cluster.InFlightMax, () => _out.Remove(statement));
        if (waiter is not null && !preparation.TryAdd(waiter))
        {
            waiter.PreparedAgain(connection, new ErrorResponse(ErrorCode.ServerError, "too many requests wait until the statement is prepared again"));
        }

        if (!isNew)
        {
            return;
        }

        if (!connection.TryTake(preparation, out short stream))
        {
            preparation.Lost(connection, "no free stream id");
            return;
        }

        _out.Add(statement, preparation);
        RequestWriter.Prepare(connection.Output, connection.Version, stream, options.Statements[statement].Cql);
        connection.Flush();
    }

    /// <summary>The name of a statement for which the server has not responded in time; null for none.</summary>
    public string? Overdue()
    {
        foreach (PendingPrepare preparation in _out.Values)
        {
            if (core.Now - preparation.Sent >= ConnectionOptions.HeartbeatTimeout)
            {
                return options.Statements[preparation.Statement].Name;
            }
        }

        return null;
    }
}

/// <summary>One PREPARE, and the requests that wait for it.</summary>
/// <param name="statement">The number of the statement.</param>
/// <param name="sent">When it was sent.</param>
/// <param name="waitersMax">The limit of <see cref="TryAdd"/>: waiters have no stream id, so nothing else limits them.</param>
/// <param name="over">Called at the end, before the waiters.</param>
internal sealed class PendingPrepare(int statement, TimeSpan sent, int waitersMax, Action over) : PendingResponse
{
    private readonly List<IPreparedWaiter> _waiters = [];

    public int Statement => statement;

    public TimeSpan Sent => sent;

    /// <summary>False when too many wait already.</summary>
    public bool TryAdd(IPreparedWaiter waiter)
    {
        bool hasRoom = _waiters.Count < waitersMax;
        if (hasRoom)
        {
            _waiters.Add(waiter);
        }

        return hasRoom;
    }

    public override void OnResponse(CqlConnection connection, in Envelope response)
    {
        ErrorResponse? refusal = response.Opcode == Opcode.Error ? ErrorResponse.Read(response) : null;
        if (refusal is null)
        {
            connection.Prepared[statement] = ResponseReader.ReadPrepared(response);
        }

        End(connection, refusal);
    }

    public override void Lost(CqlConnection connection, string reason) => End(connection, new ErrorResponse(ErrorCode.ServerError, reason));

    private void End(CqlConnection connection, ErrorResponse? failure)
    {
        over();
        _waiters.ForEach(waiter => waiter.PreparedAgain(connection, failure));
    }
}
