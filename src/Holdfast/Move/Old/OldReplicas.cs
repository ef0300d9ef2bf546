using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>The replicas of the store to which a move forwards. Thread-safe.</summary>
/// <remarks>A forwarded WAIT would block the connection that all clients share. So this compares the offsets in INFO.</remarks>
internal sealed class OldReplicas(OldStore old) : IReplicas
{
    private int _isPrompting;

    public string Primary => $"{old.Url} {old.LastSeen?.Run}";

    public async ValueTask<ReplicaCount> CountAsync(long? position, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(position).WaitAsync(cancellationToken);
        }
        catch (StoreFailedException failure)
        {
            return new(failure.Result);
        }
    }

    private async Task<ReplicaCount> AskAsync(long? position)
    {
        var server = await old.DescribeAsync();
        var connection = await old.ConnectAsync();
        var info = await connection.ReadInfoAsync("replication");
        if (server.IsHoldfast)
        {
            var replicas = info["holdfast_wait"] is null ? 0 : (int)await connection.ExecuteAsync(0, "WAIT", 0, 0);
            return new(WriteResult.Ok, replicas, Primary);
        }

        // The library reconnects by itself, and the offsets of a restarted server say nothing about earlier writes.
        if (info.IsReplica || info.Offset is not { } end || (await connection.ReadInfoAsync("server")).Run != server.Run)
        {
            return new(WriteResult.Ok);
        }

        var count = ReplicaCount.Of(Primary, position ?? end, info.ReplicaOffsets);
        if (count.Awaited is not null && Interlocked.Exchange(ref _isPrompting, 1) == 0)
        {
            _ = PromptAsync(connection);
        }

        return count;
    }

    /// <summary>A WAIT that must block makes the replicas report at once. If it fails, they still report every second.</summary>
    private async Task PromptAsync(OldConnection connection)
    {
        await connection.ExecuteBlockingAsync("WAIT", int.MaxValue, 1).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Volatile.Write(ref _isPrompting, 0);
    }
}
