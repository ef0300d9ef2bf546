using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Threading;

namespace Holdfast.Protocols.Redis;

/// <summary>Serves a client of an instance, after what an <see cref="EarlyConnection"/> has told it.</summary>
public delegate Task ServeClient(ClientConnection connection, Handshake? early = null);

/// <summary>Holds a connection while the store is being opened. Its commands wait as they do in an outage.</summary>
/// <param name="limit"><c>redis.storage_wait</c>.</param>
public sealed class EarlyConnection(ClientConnection connection, Task<ServeClient> opened, TimeSpan limit, TimeProvider time)
{
    /// <summary>Most stores open within this time, and a client that pings first must not fail in each restart.</summary>
    private static readonly TimeSpan s_usualOpening = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_longestOpening = TimeSpan.FromHours(1);

    private Handshake _handshake = Handshake.None;

    /// <summary>Passes the connection on as soon as the store is open, unless its client has given up by then.</summary>
    public async Task ServeAsync()
    {
        var isServed = opened.IsCompleted || (await TryHoldAsync() && !connection.Wire.HasClosed());
        await (isServed ? (await opened)(connection, _handshake) : SendLoadingAsync());
    }

    /// <summary>Returns false unless the input is exactly one command.</summary>
    private static bool TryReadOne(ReadOnlyMemory<byte> input, out Arguments command) =>
        new RespReader(input.Length).Read(ref input, out command) == RespResult.Command && input.IsEmpty;

    /// <summary>Answers each PING, a handshake, and a SELECT that has used up its wait. Returns false if another command has used up its wait.</summary>
    private async Task<bool> TryHoldAsync()
    {
        var input = connection.Input;
        await WaitForStoreAsync(s_usualOpening);
        while (await TryTakeInputAsync())
        {
            var isOne = TryReadOne(input.Unread, out var command);
            if (isOne && ProvisionalReplies.For(command, _handshake) is { } reply)
            {
                _handshake = _handshake.After(command.WordAt(0), command, reply);
                input.Clear();
                connection.Output.Add(reply);
                await connection.SendAsync();
                continue;
            }

            if (!isOne || !command.Is(0, "PING"u8))
            {
                // After a refused SELECT the connection must stay open, because phpredis would reconnect into database 0.
                var hasDatabase = _handshake.Database != RefusedSelect.NoDatabase;
                await KeepWaitingAsync(
                    hasDatabase ? limit - time.GetElapsedTime(input.Arrival.Latest) : s_longestOpening,
                    subscribes: isOne && command.WordAt(0).EndsWith("SUBSCRIBE", StringComparison.Ordinal)
                );
                if (opened.IsCompleted || !isOne || !RefusedSelect.IsSelect(command))
                {
                    break;
                }

                _handshake = _handshake with { Database = RefusedSelect.DatabaseAfter(command, _handshake.Database) };
            }

            input.Clear();
            await SendLoadingAsync();
        }

        return opened.IsCompleted;
    }

    /// <summary>Returns false if the store opens first, or the input ends.</summary>
    private async Task<bool> TryTakeInputAsync()
    {
        while (!opened.IsCompleted && !connection.Backlog.HasEnded)
        {
            connection.Input.BeginRound();
            if (connection.Input.TryTakeChunk())
            {
                return true;
            }

            var waiting = connection.WhenInputAsync();
            if (await Task.WhenAny(opened, waiting) == opened)
            {
                connection.Backlog.Wake(); // the backlog allows only one waiter
                await waiting;
            }
        }

        return false;
    }

    private async Task KeepWaitingAsync(TimeSpan timeout, bool subscribes)
    {
        for (; _handshake.SkipsPushes && !subscribes && timeout > WaitingPush.Interval; timeout -= WaitingPush.Interval)
        {
            await WaitForStoreAsync(WaitingPush.Interval);
            if (opened.IsCompleted || connection.Wire.Stopping.IsCancellationRequested)
            {
                return;
            }

            connection.Push();
        }

        await WaitForStoreAsync(timeout);
    }

    private async Task WaitForStoreAsync(TimeSpan timeout)
    {
        Task waiting = opened.WaitAsync(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, time, connection.Wire.Stopping);
        await waiting.ConfigureAwait(Continuations.Quietly);
    }

    private async Task SendLoadingAsync()
    {
        connection.Wire.Stopping.ThrowIfCancellationRequested();
        new RespWriter(connection.Output, isResp3: false).Write(Reply.Error(Errors.NotAnsweredYet));
        await connection.SendAsync();
    }
}
