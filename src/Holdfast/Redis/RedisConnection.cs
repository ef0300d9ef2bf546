using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Operations.Waiting;
using Holdfast.Redis.Batching;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Systems;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Redis;

/// <summary>Moves the bytes of one connection: commands in, replies out, both within the budget and not too slowly.</summary>
internal sealed class RedisConnection : IDisposable
{
    /// <summary>A value of <see cref="BufferBudget.ExemptBytes"/> with its key, options and lengths.</summary>
    private const int ExemptCommandBytes = BufferBudget.ExemptBytes + (4 * 1024);

    /// <summary>A command lies in one array, however large the budget is.</summary>
    private const int MaxCommandBytes = 1024 * 1024 * 1024;

    /// <summary>More receives than a socket's buffer needs. After a stop, they take what has arrived.</summary>
    private const int RoundsAfterStop = 256;

    private static readonly TimeSpan s_loginPatience = TimeSpan.FromSeconds(10);

    private readonly CommandRunner _runner;
    private readonly Limits _limits;
    private readonly TimeProvider _time;
    private readonly ConnectionContext _connection;
    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly OutputBuffer _output = new();
    private readonly InputBuffer _received = new();
    private readonly RespReader _reader;
    private readonly Client _client;
    private readonly PendingReplies _pending;
    private readonly Pipeline _pipeline;
    private readonly CancellationTokenSource _closing = new();
    private long _reservedForInput;
    private ITimer? _slowInput;

    private RedisConnection(CommandRunner runner, AccessControl? access, TimeProvider time, ConnectionContext connection)
    {
        _runner = runner;
        _limits = runner.Server.Sessions.Limits;
        _time = time;
        _connection = connection;
        _socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        _stream = connection.Features.GetRequiredFeature<Stream>();
        _reader = new RespReader(_limits.CommandValueBytes.Most);
        var certificate = AccessList.CredentialOf((_stream as SslStream)?.RemoteCertificate as X509Certificate2);
        var remote = connection.RemoteEndPoint as IPEndPoint;
        WaitingClient waiting = new(runner.Server.Sessions.Waits, _limits, runner.Requests, () => HasClosed(_socket));
        _client = new Client(runner.Server.Clients, remote, new Login(access, certificate), runner.Server.Sessions, waiting);
        _pending = new PendingReplies(_client, _stream);
        _pipeline = new Pipeline(runner, _client, _pending, _output);
    }

    public WaitingClient Waiting => _client.Waiting;

    /// <param name="access">Null to let everybody do everything.</param>
    public static async Task ServeAsync(
        CommandRunner runner, AccessControl? access, OpenConnections open, TimeProvider time, ConnectionContext connection)
    {
        using RedisConnection served = new(runner, access, time, connection);
        var socket = served._socket;
        open.Add(served);
        try
        {
            // Clients keep connections open for days. TCP finds out which clients are gone.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 300);

            var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
            await using var onStop = stopping.UnsafeRegister(static closing => ((CancellationTokenSource)closing!).Cancel(), served._closing);
            var endingInput = Platform.Current.ShutdownEndsReceive ? served._closing.Token : default;
            await using var registration = endingInput.UnsafeRegister(static socket => EndInput((Socket)socket!), socket);
            await using var loginDeadline = served.AbortUnlessLoggedIn();
            await served.ServeAsync(served._closing.Token);
        }
        catch (Exception gone) when (gone is IOException or SocketException or ObjectDisposedException)
        {
            // The client disconnected, or was.
        }
        finally
        {
            open.Remove(served);
        }
    }

    /// <summary>Whether the client has closed its side, or the connection has ended.</summary>
    public static bool HasClosed(Socket socket)
    {
        try
        {
            return Platform.Current.HasPeerClosed(socket);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            return true;
        }
    }

    /// <inheritdoc cref="PendingReplies.Tick"/>
    public bool Tick() => _pending.Tick();

    /// <summary>Ends all waits, answers the commands that have arrived, and closes the connection. Thread-safe.</summary>
    public void Close()
    {
        Waiting.Stop();
        _ = _closing.CancelAsync();
    }

    /// <remarks><see cref="_closing"/> has no timer to release, and another thread may still cancel it.</remarks>
    public void Dispose()
    {
        _slowInput?.Dispose();
        _received.Dispose();
        _output.Dispose();
        _client.Dispose();
        _limits.Buffers.Release(_reservedForInput);
        _pipeline.Abandon();
    }

    /// <summary>Receives then return what has arrived, and after that the end. So the client gets the replies to all its commands.</summary>
    private static void EndInput(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // The connection has ended by itself.
        }
    }

    private async Task ServeAsync(CancellationToken stopping)
    {
        var endingReceive = Platform.Current.ShutdownEndsReceive ? default : stopping;
        var early = _connection.Features.Get<EarlyConnection>();
        for (var roundsLeft = RoundsAfterStop; roundsLeft > 0; roundsLeft -= stopping.IsCancellationRequested ? 1 : 0)
        {
            int count;
            try
            {
                count = await (early?.ReceiveAsync(_received.Room, endingReceive) ?? _stream.ReadAsync(_received.Room, endingReceive));
                early = null;
            }
            catch (OperationCanceledException) when (endingReceive.IsCancellationRequested)
            {
                return;
            }

            if (count == 0)
            {
                return;
            }

            _received.Advance(count);
            Waiting.NoteReceive();
            var unread = _received.Bytes;
            var result = RespResult.Command;
            while (!_client.HasQuit && result is not (RespResult.Incomplete or RespResult.Malformed))
            {
                if (ThreadTurn.IsOver())
                {
                    await Task.Yield();
                }

                result = _reader.Read(ref unread, out var arguments);
                if (result == RespResult.Command)
                {
                    StopSlowInputTimer(); // the command is complete, and may wait for the storage
                    Call call = new(arguments, _client, _runner.Server);
                    if (_pipeline.MustRunBefore(call))
                    {
                        await RunPipelineAsync();
                    }

                    if (!_client.HasQuit) // an error of the command before it can close the connection
                    {
                        _pipeline.Add(call);
                    }

                    if (_pipeline.MustRun)
                    {
                        await RunPipelineAsync();
                    }
                }
                else if (result != RespResult.Empty)
                {
                    await RunPipelineAsync();
                    result = AnswerWithoutCommand(result, ref unread);
                    await SendIfLargeAsync();
                }
            }

            // As RunPipelineAsync. Most commands wait here, and each async method between them and the store costs CPU.
            while (!_pipeline.IsIdle)
            {
                await _pipeline.RunNextAsync();
                await SendIfLargeAsync();
            }

            await SendAsync();
            if (_client.HasQuit || result == RespResult.Malformed)
            {
                return;
            }

            _received.Keep(unread.Length);
        }
    }

    /// <summary>Answers all commands that have arrived.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask RunPipelineAsync()
    {
        while (!_pipeline.IsIdle)
        {
            await _pipeline.RunNextAsync();
            await SendIfLargeAsync();
        }
    }

    /// <summary>Small replies leave together.</summary>
    private ValueTask SendIfLargeAsync() =>
        _pipeline.Reserved > 0 || _output.Bytes.Length > BufferBudget.ExemptBytes ? SendAsync() : ValueTask.CompletedTask;

    /// <summary>Keeps or drops an incomplete command, and answers one that was skipped or is malformed. Returns what it has come to.</summary>
    private RespResult AnswerWithoutCommand(RespResult result, ref ReadOnlyMemory<byte> unread)
    {
        if (result == RespResult.Incomplete && !TryReserveInput(unread.Length + _reader.OverheadBytes))
        {
            result = _reader.Drop(ref unread);
            TryReserveInput(0);
        }

        if (result == RespResult.Malformed)
        {
            _pipeline.Write(_runner.RefuseMalformed(_client, _reader.Problem));
        }
        else if (result != RespResult.Incomplete)
        {
            _pipeline.Write(_runner.RefuseSkipped(_client, result));
        }

        return result;
    }

    /// <exception cref="IOException">The client is gone.</exception>
    private async ValueTask SendAsync()
    {
        if (!_output.Bytes.IsEmpty)
        {
            var sending = _stream.WriteAsync(_output.Bytes);
            using var timer = sending.IsCompleted ? null : AbortIfSlow();
            await sending;
            _output.Dispose();
        }

        _pipeline.ReleaseReplies();
    }

    /// <summary>Counts the received part of a command in the budget. Returns false when there is no room, or before the login.</summary>
    private bool TryReserveInput(long bytes)
    {
        var most = _client.Login.IsComplete ? MaxCommandBytes : ExemptCommandBytes;
        if (bytes > most || !_limits.Buffers.TryCover(ref _reservedForInput, bytes, ExemptCommandBytes))
        {
            return false;
        }

        if (_reservedForInput == 0)
        {
            StopSlowInputTimer();
        }
        else
        {
            _slowInput ??= AbortIfSlow();
        }

        return true;
    }

    private void StopSlowInputTimer()
    {
        _slowInput?.Dispose();
        _slowInput = null;
    }

    /// <summary>Ends the connection after the time that the slowest client may take for the largest value.</summary>
    private ITimer AbortIfSlow() =>
        _time.CreateTimer(
            static connection => ((ConnectionContext)connection!).Abort(),
            _connection,
            BufferBudget.SlowClientGrace + TimeSpan.FromSeconds(_limits.CommandValueBytes.Most / BufferBudget.SlowestBytesPerSecond),
            Timeout.InfiniteTimeSpan
        );

    /// <summary>Otherwise strangers could hold all connections for ever.</summary>
    private ITimer? AbortUnlessLoggedIn()
    {
        return _client.Login.IsComplete ? null : _time.CreateTimer(Check, null, s_loginPatience, Timeout.InfiniteTimeSpan);

        void Check(object? state)
        {
            if (!_client.Login.IsComplete)
            {
                _connection.Abort();
            }
        }
    }
}
