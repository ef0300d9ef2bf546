using Holdfast.Operations;
using Holdfast.Proxy.Relaying;
using Holdfast.Redis;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Proxy;

/// <summary>A client's connection, as the proxy needs it.</summary>
/// <param name="Address">For the operator.</param>
/// <param name="HasClosed">Whether the client has closed its side.</param>
/// <param name="Abort">Ends the connection. Any thread may call it.</param>
internal sealed record ClientWire(Stream Stream, Func<string> Address, Func<bool> HasClosed, Action Abort)
{
    public Writer Writer { get; init; }
}

/// <summary>Moves the bytes of one client: commands to its <see cref="Relay"/>, and replies back. Its limits are those of an instance.</summary>
internal sealed class ProxyConnection : IDisposable
{
    private readonly ProxyServices _services;
    private readonly Stream _stream;
    private readonly Writer _writer;
    private readonly InputBuffer _received = new();
    private readonly RespReader _reader;
    private readonly ConnectionGuard _guard;
    private readonly ClientOutput _output;
    private readonly Relay _relay;

    private ProxyConnection(ProxyServices services, ClientWire client)
    {
        (_services, _stream, _writer) = (services, client.Stream, client.Writer);
        _reader = new RespReader(services.Limits.CommandValueBytes.Most);
        _guard = new ConnectionGuard(
            services.Limits,
            services.Time,
            client.Abort,
            refusal => services.Refusals.Report(refusal, client.Address()),
            IsLoggedIn
        );
        _output = new ClientOutput(_stream, _guard);
        _relay = new Relay(services, _output, client.Address, client.HasClosed);
    }

    /// <summary>Serves until the client leaves. It throws nothing.</summary>
    /// <param name="stopping">Ends the connection soon after the commands that have arrived.</param>
    /// <param name="endingReceive">Ends the wait for a command, on a system where the end of the input does not.</param>
    public static async Task ServeAsync(
        ProxyServices services,
        ClientWire client,
        CancellationToken stopping,
        CancellationToken endingReceive
    )
    {
        using ProxyConnection connection = new(services, client);
        var number = services.Add(connection._relay);
        try
        {
            connection._guard.AwaitLogin(isHeldUp: () => !connection._relay.Burst.IsEmpty);
            await connection.ServeAsync(stopping, endingReceive);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The client disconnected, or was.
        }
        finally
        {
            services.Remove(number);
        }
    }

    public void Dispose()
    {
        _relay.Dispose();
        _output.Dispose();
        _guard.Dispose();
        _received.Dispose();
    }

    private bool IsLoggedIn() => !_services.Pool.NeedsLogin || _relay.HasToken;

    private async Task ServeAsync(CancellationToken stopping, CancellationToken endingReceive)
    {
        var burst = _relay.Burst;
        for (
            var roundsLeft = ClientSockets.RoundsAfterStop;
            roundsLeft > 0;
            roundsLeft -= stopping.IsCancellationRequested ? 1 : 0
        )
        {
            if (_relay.IsSubscribed && !await TryListenAsync(endingReceive))
            {
                return;
            }

            if (_received.Bytes.IsEmpty)
            {
                // An idle client has no buffer. A read of no bytes ends when some have arrived.
                _received.Dispose();
                _ = await _stream.ReadAsync(Memory<byte>.Empty, endingReceive);
                _received.Keep(0);
            }

            var count = await _stream.ReadAsync(_received.Room, endingReceive);
            if (count == 0)
            {
                return;
            }

            _received.Advance(count);
            burst.ArrivedAt = _services.Time.GetTimestamp();
            _reader.MaxArgumentBytes = _services.Limits.CommandValueBytes.Most;
            var unread = _received.Bytes;
            var result = RespResult.Command;
            while (!_relay.HasQuit && result is not (RespResult.Incomplete or RespResult.Malformed))
            {
                if (ThreadTurn.IsOver())
                {
                    await Task.Yield();
                }

                result = ReadBurst(burst, ref unread);
                await (burst.IsEmpty ? default : _relay.RunAsync());
                result = _relay.HasQuit ? result : AnswerWithoutCommand(result, ref unread);
                await (_output.IsLarge ? _output.SendAsync() : default);
            }

            await _output.SendAsync();
            if (_relay.HasQuit || result == RespResult.Malformed)
            {
                return;
            }

            _received.Keep(unread.Length);
        }
    }

    /// <summary>Sends messages until the client has sent something. Returns false if the connection must end.</summary>
    private async Task<bool> TryListenAsync(CancellationToken endingReceive)
    {
        await _relay.ListenAsync(_stream.ReadAsync(Memory<byte>.Empty, endingReceive).AsTask());
        await _output.SendAsync();
        return !_relay.HasQuit;
    }

    /// <summary>Reads commands until the burst is full, or something else comes. Returns the last result.</summary>
    private RespResult ReadBurst(Burst burst, ref ReadOnlyMemory<byte> unread)
    {
        var result = RespResult.Empty;
        while (result is RespResult.Command or RespResult.Empty && !burst.IsFull)
        {
            var start = unread;
            result = _reader.Read(ref unread, out var arguments);
            if (result == RespResult.Command)
            {
                _guard.EndInput();
                Request request = new(_services.FindCommand(arguments[0].Span), arguments, start[..^unread.Length]);
                burst.Add(request);
                CountWrites(request);
            }
        }

        return result;
    }

    /// <summary>The proxy does not see what a command does. So it counts each that may store a value, with the size of the command.</summary>
    private void CountWrites(Request request)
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

    /// <summary>Keeps or drops an incomplete command, and answers one that was skipped or is malformed. Returns what it has come to.</summary>
    private RespResult AnswerWithoutCommand(RespResult result, ref ReadOnlyMemory<byte> unread)
    {
        result = result == RespResult.Incomplete ? _guard.KeepOrDrop(_reader, ref unread) : result;
        if (result == RespResult.Malformed)
        {
            _relay.Refuse(Errors.Malformed(_reader.Problem));
        }
        else if (result is RespResult.TooLarge or RespResult.Dropped)
        {
            _relay.Refuse(Errors.Skipped(result, _services.Limits, IsLoggedIn()));
        }

        return result;
    }
}
