using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>The connection of a Redis client: its state, its output and its timeouts. Any thread may change the state.</summary>
public sealed class ClientConnection : IDisposable
{
    private static readonly TimeSpan s_loginTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A command that crosses the last reply arrives within this time.</summary>
    private static readonly TimeSpan s_crossing = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_closeTimeout = TimeSpan.FromSeconds(2);

    private static readonly Refusal s_tooSlow = new(
        RefusalKind.Limit,
        "a client was disconnected, because it had stopped reading its replies or messages, or had stopped within a large command",
        "Find out why that program or its network hangs."
    );

    private static readonly Refusal s_overflow = new(
        RefusalKind.Limit,
        "a client was disconnected, because it read no replies, and its pipeline had no room in half of limits.max_buffered_bytes",
        "Let the application send shorter pipelines, or raise that setting."
    );

    private readonly TimeProvider _time;
    private readonly Receiver _receiver;
    private volatile ConnectionState _state;
    private volatile bool _hasHungUp;
    private Task _receiving = Task.CompletedTask;
    private Task _pushing = Task.CompletedTask;
    private ITimer? _login;
    private long _blockedSince = long.MaxValue;

    private ClientConnection(ClientWire wire, TimeProvider time)
    {
        (Wire, _time, Input) = (wire, time, new(Backlog));
        _receiver = new(this, Backlog, time);
    }

    public ClientWire Wire { get; }

    /// <summary>For the operator.</summary>
    public string Address => field ??= Refusals.NameOf(Wire.Address);

    public ConnectionState State => _state;

    public bool IsClosing => _state >= ConnectionState.Closing;

    /// <summary>Null while the server starts.</summary>
    public ICommandHandler? Handler { get; private set; }

    /// <summary>Whether its client has sent <c>PROXY TRUNK</c>. After the reply, a <c>TrunkServer</c> takes the input.</summary>
    public bool IsTrunk { get; set; }

    /// <summary>For a trunk: whether one of its links has logged in. A proxy has no password of its own.</summary>
    public Func<bool>? HasLoggedInLink { get; set; }

    public bool IsLoggedIn => Handler is { IsLoggedIn: true } || HasLoggedInLink?.Invoke() is true;

    /// <summary>Null if the client may stay idle for ever.</summary>
    public IdleTimer? Idle { get; private set; }

    public Backlog Backlog { get; } = new();

    public CommandBuffer Input { get; }

    public OutputBuffer Output { get; } = new();

    public long ReceivedBytes => _receiver.ReceivedBytes;

    public long SentBytes { get; private set; }

    /// <summary>Whether <see cref="HasGivenUp"/> has found that the client has left by itself.</summary>
    public bool HasHungUp => _hasHungUp;

    /// <summary>For how long the present send has waited for the client.</summary>
    public TimeSpan BlockedFor =>
        Volatile.Read(ref _blockedSince) is not long.MaxValue and var since ? _time.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>Reads from a client while it is served. Afterwards the caller must close the stream, which ends the last read.</summary>
    public static async Task RunAsync(ClientWire wire, TimeProvider time, Func<ClientConnection, Task> serve)
    {
        using ClientConnection connection = new(wire, time);
        try
        {
            if (wire is { Socket: { } socket, Address: { } address } && !IPAddress.IsLoopback(address))
            {
                ClientSockets.KeepAlive(socket);
            }

            connection._receiving = connection._receiver.RunAsync();
            await using var onStop = wire.Stopping.UnsafeRegister(static own => ((ClientConnection)own!).Stop(), connection);
            await serve(connection);
        }
        catch (Exception failure) when (IsDisconnect(failure))
        {
            // The client has left, or the server has closed the connection.
        }
    }

    public static bool IsDisconnect(Exception failure) =>
        failure
            is IOException
                or SocketException
                or ObjectDisposedException
                or OperationCanceledException
                or AuthenticationException;

    /// <summary>Gives the handler all commands, and sends their replies.</summary>
    /// <exception cref="IOException">The client is gone.</exception>
    public async Task ServeAsync(ICommandHandler handler)
    {
        Invariant.Check(Handler is null);
        Handler = handler;
        using CommandLoop loop = new(this, handler);
        await loop.RunAsync();
        _receiver.Bug?.Throw();
        if (_state == ConnectionState.Overflowed)
        {
            handler.Refuse(
                new CommandException(
                    "ERR the pipeline is too long for limits.max_buffered_bytes; this command and all later ones have not run"
                )
            );
            await SendLastAsync();
        }

        await SendAsync();
    }

    /// <summary>Ends the connection unless its client logs in soon. Otherwise strangers could hold all connections for ever.</summary>
    /// <param name="isHeldUp">Whether the client waits for a reply, which may be that of its login.</param>
    public void AwaitLogin(ICommandHandler handler, Func<bool>? isHeldUp = null)
    {
        _login = handler.IsLoggedIn ? null : _time.CreateTimer(Check, null, s_loginTimeout, s_loginTimeout);

        void Check(object? state)
        {
            if (handler.IsLoggedIn || IsLoggedIn)
            {
                _login?.Dispose();
            }
            else if (isHeldUp?.Invoke() is not true)
            {
                Abort();
            }
        }
    }

    /// <summary>Whether the commands must not wait for the storage any longer. Any thread may ask, but only while they wait.</summary>
    public bool HasGivenUp()
    {
        if (!Wire.HasClosed())
        {
            return false;
        }

        if (_state == ConnectionState.Open)
        {
            _hasHungUp = true; // the server's own stop also ends the input
        }

        return true;
    }

    /// <summary>Sets the idle timeout; zero for none. A command that has arrived by then still gets its reply.</summary>
    public void StopWhenIdle(TimeSpan timeout) => Idle = timeout > TimeSpan.Zero ? new(timeout, Stop, _time) : null;

    /// <inheritdoc cref="Backlog.WaitAsync"/>
    public async Task WhenInputAsync() => await Backlog.WaitAsync();

    /// <summary>Closes the connection after the commands that have arrived. A trunk stays until its links have stopped.</summary>
    public void Stop()
    {
        if (IsTrunk || !TryEnter(ConnectionState.Stopping))
        {
            return;
        }

        var failsOver = Handler is { FailsOver: true };
        if (!failsOver && Platform.Current.ShutdownEndsReceive && Wire.Socket is { } socket)
        {
            ClientSockets.EndInput(socket);
        }
        else
        {
            Backlog.Complete(discard: failsOver);
        }
    }

    /// <summary>Discards the rest of the client's pipeline, so that the client can finish its send and read the error.</summary>
    public void Overflow()
    {
        if (TryEnter(ConnectionState.Overflowed))
        {
            Handler!.Budget.CountRefusal();
            Handler.Refusals.Report(s_overflow, Address);
        }
    }

    /// <summary>Closes the connection after the replies to the commands that have started.</summary>
    public void Close() => TryEnter(ConnectionState.Closing);

    /// <summary>Closes the connection at once.</summary>
    public void Abort()
    {
        if (TryEnter(ConnectionState.Closed))
        {
            Wire.Abort();
        }
    }

    /// <summary>Aborts after the time that the slowest client may take for the largest value.</summary>
    public ITimer AbortIfSlow() =>
        _time.CreateTimer(
            _ =>
            {
                Handler?.Refusals.Report(s_tooSlow, Address);
                Abort();
            },
            null,
            BufferBudget.SlowClientGrace
                + TimeSpan.FromSeconds((Handler?.MaxArgumentBytes ?? 0) / BufferBudget.SlowestBytesPerSecond),
            Timeout.InfiniteTimeSpan
        );

    /// <summary>Keeps a waiting client from giving up. Another thread calls this, and only while no send is under way.</summary>
    public void Push() => _pushing = _pushing.IsCompleted ? WaitingPush.SendAsync(Wire.Stream) : _pushing;

    /// <summary>Small replies leave together.</summary>
    public ValueTask SendIfLargeAsync() =>
        Output.Bytes.Length > BufferBudget.ExemptBytes || Handler!.HoldsBudget ? SendAsync() : default;

    /// <exception cref="IOException">The client is gone.</exception>
    public async ValueTask SendAsync()
    {
        if (!Output.Bytes.IsEmpty)
        {
            await (_pushing.IsCompleted ? default : WaitForClientAsync(new(_pushing)));
            SentBytes += Output.Bytes.Length;
            ThreadTurn.NoteBytes(Output.Bytes.Length);
            try
            {
                var sending = Wire.Stream.WriteAsync(Output.Bytes);
                await (sending.IsCompleted ? sending : WaitForClientAsync(sending));
            }
            catch (Exception failure) when (_hasHungUp && IsDisconnect(failure))
            {
                // The rest of the input can have a logout.
            }

            Output.Dispose();
        }

        Handler?.NoteSent();
    }

    /// <summary>Sends the output, and waits while the client still sends. A close with unread bytes is a reset, which can lose the output.</summary>
    /// <exception cref="IOException">The client is gone.</exception>
    public async Task SendLastAsync()
    {
        if (_state == ConnectionState.Closed)
        {
            return; // the socket may still be open, and a proxy would take a goodbye for the stop of the instance
        }

        Close();
        using (_time.CreateTimer(_ => Abort(), null, s_closeTimeout, Timeout.InfiniteTimeSpan))
        {
            await SendAsync();
        }

        await _receiving.WaitAsync(s_crossing, _time).ConfigureAwait(Continuations.Quietly);
        if (_receiver.HasDiscarded)
        {
            await _receiving.WaitAsync(s_closeTimeout, _time).ConfigureAwait(Continuations.Quietly);
        }
    }

    public void Dispose()
    {
        TryEnter(ConnectionState.Closed);
        _login?.Dispose();
        Idle?.Dispose();
        Input.Clear();
        Output.Dispose();
    }

    /// <summary>The only place that changes the state. Returns false if the connection is in this state or a later one.</summary>
    private bool TryEnter(ConnectionState next)
    {
        for (var state = _state; state < next; state = _state)
        {
            if (Interlocked.CompareExchange(ref _state, next, state) == state)
            {
                if (next >= ConnectionState.Overflowed)
                {
                    Backlog.Complete(discard: true);
                }

                return true;
            }
        }

        return false;
    }

    private async ValueTask WaitForClientAsync(ValueTask sending)
    {
        using var timer = AbortIfSlow();
        Volatile.Write(ref _blockedSince, _time.GetTimestamp());
        await sending;
        Volatile.Write(ref _blockedSince, long.MaxValue);
    }
}
