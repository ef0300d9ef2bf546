using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Protocols.Redis.Batching;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Threading;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;

namespace Holdfast.Protocols.Redis;

/// <summary>Gives the commands of one client of an instance to its <see cref="Pipeline"/>.</summary>
public sealed class RedisConnection : ICommandHandler, IDisposable
{
    private const int MessageBytesPerSend = 4 * BufferBudget.ExemptBytes;

    private readonly Dispatcher _dispatcher;
    private readonly SessionService _sessions;
    private readonly ClientConnection _connection;
    private readonly Pipeline _pipeline;

    /// <summary>An admitted command that the loop will offer again.</summary>
    private PendingCommand? _next;

    private RedisConnection(Dispatcher dispatcher, AccessControl? access, ClientConnection connection)
    {
        (_dispatcher, _sessions, _connection) = (dispatcher, dispatcher.Server.Sessions, connection);
        var certificate = AccessList.CredentialOf(connection.Wire.Certificate);
        WaitingClient waiting = new(_sessions.Waits, _sessions.Limits, dispatcher.Requests, connection.HasGivenUp);
        waiting.Past.DrawId();
        Client = new Client(dispatcher.Server.Clients, connection, new Login(access, certificate), _sessions, waiting);
        _pipeline = new Pipeline(dispatcher, Client, connection.Output);
    }

    public Client Client { get; }

    public BufferBudget Budget => _sessions.Limits.Buffers;

    public Refusals Refusals => _sessions.Refusals;

    public long MaxArgumentBytes => _sessions.Limits.CommandValueBytes.Most;

    public bool IsLoggedIn => Client.Login.IsComplete;

    public bool IsIdle => _pipeline.IsIdle;

    public bool IsSubscribed => Client.Inbox.IsSubscribed;

    public bool HoldsBudget => _pipeline.Reserved > 0;

    public bool FailsOver => Client.Dialect.FailsOver;

    /// <param name="access">Null to let everybody do everything.</param>
    /// <param name="early">As <see cref="EarlyConnection"/> has left it.</param>
    public static async Task ServeAsync(
        Dispatcher dispatcher,
        AccessControl? access,
        ClientConnection connection,
        Handshake early
    )
    {
        using RedisConnection served = new(dispatcher, access, connection);
        served.Client.Database = early.Database;
        dispatcher.Server.Clients.Add(served.Client);
        if (early.IsResp3 && !await served.TryRepeatAsync(early))
        {
            await connection.SendLastAsync();
            return;
        }

        connection.AwaitLogin(served);
        await connection.ServeAsync(served);
        await served.Client.Dialect.EndAsync(connection);
    }

    public bool TryAdd(Arguments arguments, ReadOnlyMemory<byte> bytes, ArrivalTime arrival)
    {
        if (_pipeline.MustRun)
        {
            return false;
        }

        if (_next is null && Client.Dialect.Admits(arguments, ref arrival))
        {
            var (command, isHidden) = _dispatcher.Server.Names.Resolve(arguments, isFromProxy: FailsOver);
            _next = new(command, Client, _dispatcher.Server) { Arrival = arrival, IsHidden = isHidden };
        }

        if (_next is not null && !_pipeline.MustRunBefore(_next))
        {
            _pipeline.Add(_next);
            _next = null;
        }

        return _next is null;
    }

    public ValueTask RunNextAsync() => _pipeline.RunNextAsync();

    public void Refuse(CommandException error) => _pipeline.Write(_dispatcher.Refuse(Client, error));

    public void RefuseSkipped(RespResult reason)
    {
        if (Client.Dialect.AdmitsSkipped())
        {
            _pipeline.Write(_dispatcher.RefuseSkipped(Client, reason));
        }
    }

    public async Task ListenAsync(Task input)
    {
        var subscriber = Client.Inbox.Subscriber!;
        for (var hasInput = false; !hasInput && !subscriber.IsDropped; )
        {
            await Task.WhenAny(input, subscriber.WhenNeededAsync());

            // A command is answered after the messages that were there before it.
            hasInput = input.IsCompleted;
            for (var left = subscriber.Queued; left > 0 && !subscriber.IsDropped; await _connection.SendAsync())
            {
                left -= Client.Inbox.Write(_connection.Output, left, MessageBytesPerSend);
            }
        }

        if (subscriber.IsDropped)
        {
            _connection.Close();
        }
    }

    public void NoteSent()
    {
        _pipeline.ReleaseReplies();
        Client.Inbox.Subscriber?.NoteSent();
    }

    public void Dispose()
    {
        // A proxy reports its own clients. A close stops the commands only in an outage.
        if (IsLoggedIn && !FailsOver && _connection.HasHungUp && Client.Waiting.Stopped.IsCancellationRequested)
        {
            Refusals.Report(ClientTimeouts.RefusalFor(Client.LibraryName), _connection.Address);
        }

        Client.Dispose();
        _pipeline.Abandon();
    }

    /// <summary>Runs the commands that have got provisional replies. After a failure, the output has the error.</summary>
    private async Task<bool> TryRepeatAsync(Handshake handshake)
    {
        foreach (var command in handshake.ToCommands())
        {
            _pipeline.Add(new(command, Client, _dispatcher.Server) { Arrival = new(_sessions.Time.GetTimestamp()) });
            while (!_pipeline.IsIdle)
            {
                await _pipeline.RunNextAsync();
            }

            if (_connection.Output.Bytes.Span.StartsWith("-"u8))
            {
                return false;
            }

            _connection.Output.Dispose();
        }

        return true;
    }
}
