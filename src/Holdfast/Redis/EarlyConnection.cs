using System.Net.Sockets;
using System.Text;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Redis;

/// <summary>A connection that has arrived while the store is being opened. Its commands wait as they do in an outage.</summary>
internal sealed class EarlyConnection
{
    /// <summary>Most stores open within this time, and a client that pings first must not fail in each restart.</summary>
    private static readonly TimeSpan s_usualOpening = TimeSpan.FromSeconds(1);
    private static readonly byte[] s_loading = Encoding.ASCII.GetBytes($"-{Errors.NotAnsweredYet}\r\n");

    private readonly byte[] _received = new byte[64];
    private readonly Stream _stream;
    private Task<int>? _receiving;

    private EarlyConnection(Stream stream) => _stream = stream;

    /// <summary>Passes a connection on as soon as the store is open, unless its client has given up by then.</summary>
    /// <param name="opened">Completes with the handler of connections.</param>
    /// <param name="limit"><c>redis.storage_wait</c>.</param>
    public static async Task ServeAsync(
        ConnectionContext connection,
        Task<ConnectionDelegate> opened,
        TimeSpan limit,
        TimeProvider time
    )
    {
        if (!opened.IsCompleted)
        {
            var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested
                ?? default;
            var socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
            EarlyConnection early = new(connection.Features.GetRequiredFeature<Stream>());
            try
            {
                if (!await early.WaitAsync(opened, limit, time, stopping) || ClientSockets.HasClosed(socket))
                {
                    await early._stream.WriteAsync(s_loading, stopping);
                    return;
                }
            }
            catch (Exception gone)
                when (gone is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
            {
                return;
            }

            connection.Features.Set(early._receiving is null ? null : early);
        }

        await (await opened)(connection);
    }

    /// <summary>Ends the receive that began here. The connection calls this in place of its first receive.</summary>
    public async ValueTask<int> ReceiveAsync(Memory<byte> room, CancellationToken cancellationToken)
    {
        var count = await _receiving!.WaitAsync(cancellationToken);
        _received.AsMemory(0, count).CopyTo(room);
        return count;
    }

    private static bool IsPing(ReadOnlyMemory<byte> input) =>
        new RespReader(input.Length).Read(ref input, out var arguments) == RespResult.Command
        && input.IsEmpty
        && arguments.Is(0, "PING"u8);

    /// <summary>Answers each PING. Returns false if another command has used up its wait.</summary>
    private async Task<bool> WaitAsync(Task opened, TimeSpan limit, TimeProvider time, CancellationToken stopping)
    {
        var waited = s_usualOpening;
        await opened.WaitAsync(waited, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!opened.IsCompleted)
        {
            _receiving = _stream.ReadAsync(_received, CancellationToken.None).AsTask();
            waited = _receiving.IsCompleted ? waited : TimeSpan.Zero;
            await Task.WhenAny(opened, _receiving).WaitAsync(stopping);
            if (opened.IsCompleted) // WhenAny may learn of it only after a later receive
            {
                break;
            }

            var count = await _receiving;
            if (!IsPing(_received.AsMemory(0, count)))
            {
                var left = count == 0 || limit < waited ? TimeSpan.Zero : limit - waited;
                await opened.WaitAsync(left, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return opened.IsCompleted;
            }

            (_receiving, waited) = (null, TimeSpan.Zero);
            await _stream.WriteAsync(s_loading, stopping);
        }

        return true;
    }
}
