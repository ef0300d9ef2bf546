using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>A statement outside the hot path. It waits for its connection.</summary>
/// <param name="completeInline">True runs the continuation on the thread that received the response.</param>
internal sealed class AdHocQuery(bool completeInline) : PendingResponse
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(20);

    /// <summary>A change of the schema may take some seconds.</summary>
    private static readonly TimeSpan s_responseMax = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<CqlResult> _done =
        new(completeInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    private CqlConnection? _connection;
    private short _stream;

    public static async Task<CqlResult> RunAsync(
        ClusterCore core, Func<ClusterCore, CqlConnection?> find, string cql, ConsistencyLevel level, TimeProvider time, bool completeInline,
        CancellationToken cancellationToken)
    {
        AdHocQuery query = new(completeInline);
        while (!query.TrySend(core, find, cql, level))
        {
            if (core.Executor.IsClosed)
            {
                return new CqlResult(CqlOutcome.Unavailable, null, RequestExecutor.Closing);
            }

            // A cancelled Task.Delay continues on the thread pool, and a simulation has only one thread.
            await Task.Delay(s_lookEvery, time, CancellationToken.None).WaitAsync(cancellationToken);
        }

        try
        {
            return await query._done.Task.WaitAsync(s_responseMax, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            await query.GiveUpAsync(core);
            return new CqlResult(CqlOutcome.DeadlineExceeded, null, $"no answer in {s_responseMax.TotalSeconds:0} s");
        }
        catch (OperationCanceledException)
        {
            await query.GiveUpAsync(core);
            throw;
        }
    }

    public override void OnResponse(CqlConnection connection, in Envelope response)
    {
        if (response.Opcode == Opcode.Error)
        {
            ErrorResponse error = ErrorResponse.Read(response);
            CqlOutcome outcome = ErrorTable.Read(error) == AttemptOutcome.Refused ? CqlOutcome.Refused : CqlOutcome.Unavailable;
            _done.TrySetResult(new CqlResult(outcome, null, error.Message));
            return;
        }

        _done.TrySetResult(new CqlResult(CqlOutcome.Success, ResponseReader.ReadResult(response, null), null));
    }

    public override void Lost(CqlConnection connection, string reason) =>
        _done.TrySetResult(new CqlResult(CqlOutcome.Unavailable, null, reason));

    /// <summary>From now on the connection drops the response. If the response has just come, its rows are given back.</summary>
    private async Task GiveUpAsync(ClusterCore core)
    {
        core.Lock.Enter();
        _connection!.Abandon(_stream, this);
        core.Lock.Exit();
        if (!_done.TrySetResult(default))
        {
            (await _done.Task).Rows?.Dispose();
        }
    }

    private bool TrySend(ClusterCore core, Func<ClusterCore, CqlConnection?> find, string cql, ConsistencyLevel level)
    {
        using ClusterLock.Scope held = core.Lock.Enter();
        if (find(core) is not { IsReady: true } connection || !connection.TryTake(this, out _stream))
        {
            return false;
        }

        _connection = connection;
        RequestWriter.Query(connection.Output, connection.Version, _stream, cql, level);
        connection.Flush();
        return true;
    }
}
