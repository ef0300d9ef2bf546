using System.Net;
using Holdfast.Limiting;
using Holdfast.Options;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Threading;

namespace Holdfast.Protocols.Redis.Sentinel;

/// <summary>Serves <c>redis.sentinel_port</c>, for an instance or a proxy. Thread-safe.</summary>
/// <remarks>
/// A server that cannot serve closes each connection without a reply. After a nil or an error, Predis and Redisson ask no other Sentinel.
/// Lettuce asks another one only if the handshake fails, so even HELLO and PING get no reply.
/// </remarks>
/// <param name="redisPort">The real number of the port that it names.</param>
/// <param name="canServe">Whether clients should come to this server now.</param>
public sealed class SentinelPort(RedisOptions options, int redisPort, Func<ValueTask<bool>> canServe, Refusals refusals)
{
    /// <summary>True for <c>redis.sentinel_tls_port</c>. It takes only the host from <c>redis.sentinel_announce</c>.</summary>
    public bool IsOfTlsPort { get; init; }

    /// <summary>Serves until the client leaves, or the server stops.</summary>
    public Task ServeAsync(ClientConnection connection)
    {
        SentinelQuestions questions = new(options.SentinelName, PrimaryFor(connection.Wire), refusal =>
            refusals.Report(refusal, connection.Address)
        );
        return connection.ServeAsync(new Handler(connection, new(questions, connection.Close), canServe, refusals));
    }

    /// <summary>The address at which the client has reached this port also leads to the Redis port, unless one of them is mapped.</summary>
    private DnsEndPoint PrimaryFor(ClientWire wire)
    {
        var own = ((IPEndPoint)wire.Local!).Address;
        if (options.SentinelAnnounce is null)
        {
            return new($"{(own.IsIPv4MappedToIPv6 ? own.MapToIPv4() : own)}", redisPort);
        }

        var announced = ProxyOptions.Parse(options.SentinelAnnounce)!;
        return IsOfTlsPort ? new(announced.Host, redisPort) : announced;
    }

    private sealed class Handler(
        ClientConnection connection,
        SentinelDialog dialog,
        Func<ValueTask<bool>> canServe,
        Refusals refusals
    ) : ICommandHandler
    {
        public BufferBudget Budget { get; } = new(maxBytes: 0);

        public Refusals Refusals => refusals;

        /// <summary>Enough for a login with the longest password.</summary>
        public long MaxArgumentBytes => 2048;

        public bool IsLoggedIn => false;

        public async ValueTask BeginRoundAsync()
        {
            if (!await canServe())
            {
                connection.Close();
            }
        }

        public bool TryAdd(Arguments arguments, ReadOnlyMemory<byte> bytes, ArrivalTime arrival)
        {
            dialog.Answer(arguments, connection.Output);
            return true;
        }

        public void Refuse(CommandException error) => dialog.Refuse(error, connection.Output);

        public void RefuseSkipped(RespResult reason)
        {
            Refuse(Errors.Malformed("too long for the Sentinel port"));
            connection.Close();
        }

        public void NoteIncomplete(int bytes)
        {
            if (bytes >= MaxArgumentBytes)
            {
                RefuseSkipped(RespResult.TooLarge);
            }
        }
    }
}
