using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Operations;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Redis.Sentinel;

/// <summary>Moves the bytes of <c>redis.sentinel_port</c>, for an instance or a proxy. Thread-safe.</summary>
/// <remarks>
/// A server that cannot serve closes each connection without a reply. After a nil or an error, Predis and Redisson ask no other Sentinel.
/// Lettuce asks another one only if the handshake fails, so even HELLO and PING get no reply.
/// </remarks>
/// <param name="redisPort">The real number of <c>redis.listen_port</c>.</param>
/// <param name="canServe">Whether clients should come to this server now.</param>
internal sealed class SentinelPort(
    RedisOptions options,
    int redisPort,
    Func<ValueTask<bool>> canServe,
    Refusals refusals,
    TimeProvider time
)
{
    /// <summary>Enough for a login with the longest password.</summary>
    private const int MaxCommandBytes = 2048;

    /// <summary>Serves until the client leaves, or the server stops.</summary>
    public async Task ServeAsync(ConnectionContext connection, CancellationToken stopping)
    {
        var client = Refusals.NameOf((connection.RemoteEndPoint as IPEndPoint)?.Address);
        SentinelDialog dialog = new(
            new(options.SentinelName, PrimaryFor(connection), refusal => refusals.Report(refusal, client))
        );
        try
        {
            ClientSockets.KeepAlive(connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket);
            await TalkAsync(dialog, connection.Features.GetRequiredFeature<Stream>(), stopping);
        }
        catch (Exception gone)
            when (gone is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client disconnected, or was.
        }
    }

    /// <summary>Answers the complete commands, and leaves the rest. Returns false if the connection must end.</summary>
    private static bool Answer(
        SentinelDialog dialog,
        RespReader reader,
        ref ReadOnlyMemory<byte> unread,
        IBufferWriter<byte> output
    )
    {
        while (!dialog.HasQuit)
        {
            switch (reader.Read(ref unread, out var arguments))
            {
                case RespResult.Command:
                    dialog.Answer(arguments, output);
                    break;
                case RespResult.Empty:
                    break;
                case RespResult.Incomplete when unread.Length < MaxCommandBytes:
                    return true;
                case var result:
                    var problem = result == RespResult.Malformed ? reader.Problem : "too long for the Sentinel port";
                    dialog.Refuse(Errors.Malformed(problem), output);
                    return false;
            }
        }

        return false;
    }

    /// <summary>The address at which the client has reached this port also leads to the Redis port, unless one of them is mapped.</summary>
    private DnsEndPoint PrimaryFor(ConnectionContext connection)
    {
        var own = ((IPEndPoint)connection.LocalEndPoint!).Address;
        return options.SentinelAnnounce is { } announced
            ? ProxyOptions.Parse(announced)!
            : new($"{(own.IsIPv4MappedToIPv6 ? own.MapToIPv4() : own)}", redisPort);
    }

    private async Task TalkAsync(SentinelDialog dialog, Stream stream, CancellationToken stopping)
    {
        RespReader reader = new(MaxCommandBytes);
        var (received, kept) = (new byte[MaxCommandBytes], 0);
        var goesOn = await canServe();
        while (goesOn && await stream.ReadAsync(received.AsMemory(kept), stopping) is > 0 and var count && await canServe())
        {
            if (ThreadTurn.IsOver())
            {
                await Task.Yield();
            }

            ReadOnlyMemory<byte> unread = received.AsMemory(0, kept + count);
            using OutputBuffer output = new();
            goesOn = Answer(dialog, reader, ref unread, output);
            unread.CopyTo(received);
            kept = unread.Length;

            using CancellationTokenSource timeout = new(BufferBudget.SlowClientGrace, time);
            await stream.WriteAsync(output.Bytes, timeout.Token);
        }
    }
}
