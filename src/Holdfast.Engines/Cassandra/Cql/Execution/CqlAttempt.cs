using System.Diagnostics;
using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// One request to one coordinator under one stream id. After another coordinator has served the request, the client still waits for the
/// response a little longer, to notice a coordinator that does not respond.
/// </summary>
internal sealed class CqlAttempt(RequestExecutor executor) : PendingResponse, IPreparedWaiter
{
    /// <summary>After this time its coordinator may get another attempt of the same request.</summary>
    public static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>After this time, no response is expected any more, but it is still accepted. An overtaken attempt then counts as a timeout.</summary>
    public static readonly TimeSpan UnansweredAfter = TimeSpan.FromMilliseconds(600);

    /// <summary>The request; null for an overtaken attempt.</summary>
    public CqlRequest? Request { get; set; }

    public Coordinator Coordinator { get; private set; } = null!;

    public CqlConnection Connection { get; private set; } = null!;

    public short Stream { get; set; }

    public ConsistencyLevel Level { get; private set; }

    public RequestKind Kind { get; private set; }

    public ReplicaSetId Set { get; private set; }

    public TimeSpan Sent { get; private set; }

    /// <summary>Counts the attempts of its coordinator.</summary>
    public long Number { get; private set; }

    /// <summary>When it ends without a response: at the deadline of the request, or earlier if it is overtaken.</summary>
    public TimeSpan Until { get; private set; }

    /// <summary>The response is late, and was counted as such.</summary>
    public bool IsLate { get; set; }

    /// <summary>The coordinator was out of service.</summary>
    public bool IsLastResort { get; private set; }

    /// <summary>When another attempt beside this one is considered.</summary>
    public TimeSpan NextAt { get; set; }

    /// <summary>For an overtaken attempt: the coordinator that served its request; null if the request failed.</summary>
    public Coordinator? ServedBy { get; private set; }

    /// <summary>Null unless its request is traced.</summary>
    public Activity? Span { get; set; }

    /// <summary>The index in the <see cref="AttemptTable"/>; -1 after the end.</summary>
    public int Index { get; set; }

    /// <summary>True if another object may still refer to this one. Then it is not used again.</summary>
    public bool IsShared => _unprepared > 0;

    private int _unprepared;
    private int _statement;

    public void Begin(CqlRequest request, Coordinator coordinator, TimeSpan now, TimeSpan nextAt)
    {
        Request = request;
        Coordinator = coordinator;
        Connection = coordinator.Connection!;
        Level = request.Statement.Consistency;
        Kind = request.Kind;
        Set = request.Set;
        Sent = now;
        Number = ++coordinator.Sent;
        Until = request.Plan.Deadline;
        NextAt = nextAt;
        IsLate = false;
        IsLastResort = coordinator.Weight <= 0;
        ServedBy = null;
        _statement = request.StatementNumber;
        _unprepared = 0;
    }

    /// <summary>The request is over. The attempt stays a little longer, to notice a coordinator that does not answer.</summary>
    public void BecomeOvertaken(Coordinator? servedBy)
    {
        Request = null;
        ServedBy = servedBy;
        Until = TimeSpan.Min(Until, Sent + UnansweredAfter);
    }

    public void Clear()
    {
        Request = null;
        Coordinator = null!;
        Connection = null!;
        ServedBy = null;
        Span = null;
    }

    /// <summary>Writes the request to the output of the connection.</summary>
    public void Write(CqlRequest request, PreparedStatement prepared)
    {
        RequestWriter.Execute(
            Connection.Output, Connection.Version, Stream, prepared, Level, request.Timestamp, request.ValueBytes,
            request.Statement.SerialConsistency);
        Connection.FlushOrDelay();
    }

    public override void OnResponse(CqlConnection connection, in Envelope response)
    {
        switch (response.Opcode)
        {
            case Opcode.Result:
                executor.Served(this, response);
                break;
            case Opcode.Error:
                ErrorResponse error = ErrorResponse.Read(response);
                if (error.Code == ErrorCode.Unprepared && ++_unprepared <= executor.PreparesMax)
                {
                    PrepareAgain(connection);
                    return;
                }

                executor.Failed(this, ErrorTable.Read(error), error.Required, error.Alive, error.Message);
                break;
            default:
                throw new ProtocolException($"{response.Opcode} in answer to EXECUTE");
        }
    }

    public override void Lost(CqlConnection connection, string reason) =>
        executor.Failed(this, AttemptOutcome.ConnectionLost, 0, 0, reason);

    void IPreparedWaiter.PreparedAgain(CqlConnection connection, ErrorResponse? failure)
    {
        // The attempt may have timed out meanwhile.
        if (Connection != connection || Index < 0)
        {
            return;
        }

        if (Request is not { IsDone: false } request)
        {
            executor.Dropped(this);
            return;
        }

        if (failure is null && connection.Prepared[request.StatementNumber] is { } again && connection.TryTake(this, out short stream))
        {
            Stream = stream;
            Write(request, again);
            return;
        }

        // Cassandra forgets a statement when its table is dropped, and then refuses to prepare it.
        failure ??= new ErrorResponse(ErrorCode.ServerError, "no free stream id");
        executor.Failed(this, connection.IsClosed ? AttemptOutcome.ConnectionLost : ErrorTable.Read(failure), 0, 0, failure.Message);
    }

    /// <summary>Prepares a statement again that the coordinator has forgotten. This is not evidence against the coordinator.</summary>
    private void PrepareAgain(CqlConnection connection)
    {
        if (Request is null)
        {
            connection.PrepareAgain(_statement, null);
            executor.Dropped(this);
            return;
        }

        connection.PrepareAgain(_statement, this);
    }
}
