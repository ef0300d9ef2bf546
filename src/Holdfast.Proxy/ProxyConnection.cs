using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Proxy.Relaying;
using Holdfast.Telemetry.Writers;
using Holdfast.Threading;

namespace Holdfast.Proxy;

/// <summary>Gives the commands of one client of a proxy to its <see cref="Relay"/>.</summary>
public sealed class ProxyConnection : ICommandHandler, IDisposable
{
    /// <summary>The first command of a burst can wait so much longer than <c>redis.storage_wait</c>.</summary>
    private static readonly TimeSpan s_longestBurst = TimeSpan.FromSeconds(3);

    private readonly ProxyServices _services;
    private readonly Writer _writer;
    private readonly Relay _relay;

    private ProxyConnection(ProxyServices services, ClientConnection connection)
    {
        _services = services;
        _writer = new(Caller: null, Via.Redis, connection.Wire.Address, ClientSockets.UserOf(connection.Wire.Socket));
        _relay = new Relay(services, connection);
    }

    public BufferBudget Budget => _services.Limits.Buffers;

    public Refusals Refusals => _services.Refusals;

    public long MaxArgumentBytes => _services.Limits.CommandValueBytes.Most;

    public bool IsLoggedIn => _relay.IsLoggedIn;

    public bool MaySendLargeCommands => _relay.HasSentLogin;

    public bool IsIdle => _relay.Burst.IsEmpty;

    public bool IsSubscribed => _relay.IsSubscribed;

    /// <summary>Serves until the client leaves, or the proxy stops.</summary>
    public static async Task ServeAsync(ProxyServices services, ClientConnection connection)
    {
        using ProxyConnection served = new(services, connection);
        var number = services.Add(served._relay);
        try
        {
            connection.AwaitLogin(served, isHeldUp: () => !served.IsIdle);
            await connection.ServeAsync(served);
        }
        finally
        {
            services.Remove(number);
        }
    }

    public bool TryAdd(Arguments arguments, ReadOnlyMemory<byte> bytes, ArrivalTime arrival)
    {
        var burst = _relay.Burst;
        if (
            burst.IsFull
            || (!burst.IsEmpty && _services.Time.GetElapsedTime(burst.First.ArrivedAt, arrival.Latest) > s_longestBurst)
        )
        {
            return false;
        }

        RelayedCommand request = new(_services.FindCommand(arguments[0].Span), arguments, bytes)
        {
            ArrivedAt = arrival.Latest,
            Uncertainty = arrival.Uncertainty,
        };
        burst.Add(request);
        CountWrites(request);
        return true;
    }

    public ValueTask RunNextAsync()
    {
        // The end of a long pipeline has used up its wait in the backlog. It still gets the time for one attempt.
        var (time, burst) = (_services.Time, _relay.Burst);
        var earliest = time.GetTimestamp() - (long)(_services.StorageWait.TotalSeconds * time.TimestampFrequency);
        burst.ArrivedAt = Math.Max(burst.Pending[^1].ArrivedAt, earliest);
        return _relay.RunAsync();
    }

    public void Refuse(CommandException error) => _relay.Refuse(error);

    public void RefuseSkipped(RespResult reason) => Refuse(Errors.Skipped(reason, _services.Limits, MaySendLargeCommands));

    public Task ListenAsync(Task input) => _relay.ListenAsync(input);

    public void Dispose() => _relay.Dispose();

    /// <summary>The proxy does not see what a command does. So it counts each that may store a value, with the size of the command.</summary>
    private void CountWrites(RelayedCommand request)
    {
        if (
            request is { Name.Length: > 0, MayWrite: true, Command: { } command }
            && (command.Has(Traits.RunsScript) || (command.Operation & Operation.Write) != 0)
        )
        {
            var writes = command.Keys.Equals(Keys.Pairs) ? Math.Max(1, command.Keys.CountIn(request.Arguments)) : 1;
            _services.Writers.Count(_writer, new(writes, request.Bytes.Length, NewKeys: 0, UnknownKeys: writes));
        }
    }
}
