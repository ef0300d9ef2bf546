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

    /// <summary>The database with which the connection is passed on.</summary>
    public int Database { get; private set; }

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

            connection.Features.Set(early);
        }

        await (await opened)(connection);
    }

    /// <summary>Ends the receive that began here, if any. The connection calls this in place of its first receive.</summary>
    public async ValueTask<int> ReceiveAsync(Memory<byte> room, CancellationToken cancellationToken)
    {
        if (_receiving is null)
        {
            return await _stream.ReadAsync(room, cancellationToken);
        }

        var count = await _receiving.WaitAsync(cancellationToken);
        _received.AsMemory(0, count).CopyTo(room);
        return count;
    }

    /// <summary>Returns false unless the input is exactly one command.</summary>
    private static bool TryReadOne(ReadOnlyMemory<byte> input, out Arguments command) =>
        new RespReader(input.Length).Read(ref input, out command) == RespResult.Command && input.IsEmpty;

    /// <summary>Answers each PING, and a SELECT that has used up its wait. Returns false if another command has used up its wait.</summary>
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
            var isOne = TryReadOne(_received.AsMemory(0, count), out var command);
            if (!isOne || !command.Is(0, "PING"u8))
            {
                var left = count == 0 || limit < waited ? TimeSpan.Zero : limit - waited;
                await opened.WaitAsync(left, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (opened.IsCompleted || !isOne || !RefusedSelect.IsSelect(command))
                {
                    return opened.IsCompleted;
                }

                Database = RefusedSelect.DatabaseAfter(command, Database);
            }

            (_receiving, waited) = (null, TimeSpan.Zero);
            await _stream.WriteAsync(s_loading, stopping);
        }

        return true;
    }
}
