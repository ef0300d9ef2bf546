using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>WAIT</c>: how many replicas of the storage have the earlier writes of the connection.</summary>
internal static class ReplicaCommands
{
    private const int LongestPauseMs = 50;

    public static readonly Command[] Rows = [new("WAIT", 3, Keys.None, Operation.None, WaitAsync, Traits.NotInScripts)];

    private static async ValueTask<Reply> WaitAsync(Call call)
    {
        var wanted = call.IntegerAt(1);
        if (call.IntegerAt(2, error: "ERR timeout is not an integer or out of range") < 0)
        {
            throw new CommandException("ERR timeout is negative");
        }

        call.Client.NoteWait();
        if (call.Server.Sessions.Store.Capabilities.Replicas is not { } replicas)
        {
            return Reply.Integer(0);
        }

        var first = await call.Transaction.CountReplicasAsync(replicas);
        if (call.Client.WrittenTo is { } primary && primary != first.Primary)
        {
            return Reply.Integer(0); // a failover may have lost the writes, however many replicas the new primary has
        }

        var mayBlock = call.Client.Pending.Queued is null;
        return Reply.Integer(mayBlock ? await PollAsync(call, replicas, first, wanted) : first.Count);
    }

    /// <summary>Whatever ends the wait, the last count is still true.</summary>
    private static async ValueTask<int> PollAsync(Call call, IReplicas replicas, ReplicaCount known, long wanted)
    {
        var (client, time) = (call.Client, call.Server.Sessions.Time);
        var left = WaitTimeout.Of(call.Arguments, client.Waiting.Timeout) - time.GetElapsedTime(call.Arrival.Latest);
        using CancellationTokenSource timeout = new(left > TimeSpan.Zero ? left : TimeSpan.Zero, time);
        try
        {
            for (
                var pauseMs = 1;
                known.Count < wanted && known.Awaited is not null && MayGoOn();
                pauseMs = Math.Min(2 * pauseMs, LongestPauseMs)
            )
            {
                await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time);
                var next = await replicas.CountAsync(known.Awaited, timeout.Token);
                if (next.Result.Status == StoreStatus.Ok)
                {
                    known = next.Primary == known.Primary ? next : new(WriteResult.Ok);
                }
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The storage has not answered the last question in time.
        }

        return known.Count;

        bool MayGoOn() =>
            !timeout.IsCancellationRequested && client.Connection.State == ConnectionState.Open && !client.Waiting.HasClosed;
    }
}
