using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>
/// Prepared statements through one given coordinator, once: no retry, no second attempt, no waiting. For probes, canaries and sentinel sessions.
/// </summary>
internal sealed class DirectRequests(ClusterLock core)
{
    private readonly List<DirectRequest> _out = [];

    /// <summary>Sends a request. If that is impossible, it ends at once.</summary>
    /// <param name="coordinator">The coordinator.</param>
    /// <param name="statement">The statement, and its number on every connection.</param>
    /// <param name="level">The consistency level.</param>
    /// <param name="values">The serialized values.</param>
    /// <param name="timestamp">For a write.</param>
    /// <param name="within">How long it may take.</param>
    /// <param name="ended">Receives the result, once, under the lock.</param>
    public DirectRequest Begin(
        Coordinator coordinator, (CqlStatement Statement, int Number) statement, ConsistencyLevel level, byte[] values, long? timestamp, TimeSpan within,
        Action<CqlResult> ended)
    {
        DirectRequest request = new(statement.Statement, statement.Number, level, values, timestamp, core.Now + within);
        request.Ended = result =>
        {
            _out.Remove(request);
            ended(result);
        };
        _out.Add(request);
        request.Begin(coordinator);
        return request;
    }

    /// <summary>Every few milliseconds.</summary>
    public void Tick()
    {
        for (int i = _out.Count - 1; i >= 0; i--)
        {
            if (i < _out.Count && core.Now >= _out[i].Until)
            {
                _out[i].GiveUp(CqlOutcome.DeadlineExceeded, "no answer in time");
            }
        }
    }

    /// <summary>No response is expected any more.</summary>
    public void Close()
    {
        while (_out.Count > 0)
        {
            _out[^1].GiveUp(CqlOutcome.Unavailable, "the client is closing");
        }
    }
}

/// <summary>One request of <see cref="DirectRequests"/>.</summary>
internal sealed class DirectRequest(CqlStatement statement, int number, ConsistencyLevel level, byte[] values, long? timestamp, TimeSpan until)
    : PendingResponse, IPreparedWaiter
{
    private const int UnpreparedMax = 3;

    private CqlConnection? _connection;
    private short _stream = -1;
    private int _unprepared;
    private bool _isOver;

    public TimeSpan Until => until;

    public Action<CqlResult> Ended { private get; set; } = null!;

    public void Begin(Coordinator coordinator)
    {
        if (coordinator.Connection is not { HasRoom: true } connection)
        {
            End(CqlOutcome.Unavailable, coordinator.LastTrouble is { } trouble ? $"not connected: {trouble}" : "not connected");
        }
        else if (!TrySend(connection))
        {
            End(CqlOutcome.Unavailable, "no room on the connection");
        }
    }

    public override void OnResponse(CqlConnection connection, in Envelope response)
    {
        _stream = -1;
        if (response.Opcode != Opcode.Error)
        {
            End(CqlOutcome.Success, null, ResponseReader.ReadResult(response, connection.Prepared[number], statement.Columns));
            return;
        }

        ErrorResponse error = ErrorResponse.Read(response);
        if (error.Code == ErrorCode.Unprepared && ++_unprepared <= UnpreparedMax)
        {
            connection.PrepareAgain(number, this);
            return;
        }

        Refuse(error);
    }

    public override void Lost(CqlConnection connection, string reason) => End(CqlOutcome.Unavailable, reason);

    /// <summary>Its time is up, or its caller gave up.</summary>
    public void GiveUp(CqlOutcome outcome, string reason)
    {
        if (_stream >= 0 && !_isOver)
        {
            _connection!.Abandon(_stream, this);
        }

        End(outcome, reason);
    }

    void IPreparedWaiter.PreparedAgain(CqlConnection connection, ErrorResponse? failure)
    {
        if (!_isOver && (failure is not null || !TrySend(connection)))
        {
            Refuse(failure ?? new ErrorResponse(ErrorCode.ServerError, "no free stream id"));
        }
    }

    private void Refuse(ErrorResponse error)
    {
        AttemptOutcome result = ErrorTable.Read(error);
        CqlOutcome outcome = result switch
        {
            AttemptOutcome.Refused => CqlOutcome.Refused,
            AttemptOutcome.OutOfSpace => CqlOutcome.OutOfSpace,
            _ => CqlOutcome.Unavailable,
        };
        End(outcome, error.Required > 0 ? $"{result} ({error.Alive} of {error.Required})" : $"{result}: {error.Message}",
            alive: result == AttemptOutcome.Unavailable ? error.Alive : null);
    }

    private bool TrySend(CqlConnection connection)
    {
        if (connection.Prepared[number] is not { } prepared || !connection.TryTake(this, out _stream))
        {
            return false;
        }

        _connection = connection;
        RequestWriter.Execute(connection.Output, connection.Version, _stream, prepared, level, timestamp, values);
        connection.Flush();
        return true;
    }

    private void End(CqlOutcome outcome, string? reason, CqlRows? rows = null, int? alive = null)
    {
        if (_isOver)
        {
            rows?.Dispose();
            return;
        }

        _isOver = true;
        Ended(new CqlResult(outcome, rows, reason) { ReplicasAlive = alive });
    }
}
