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
    private readonly CommandRunner _runner;
    private readonly ConnectionContext _connection;

    /// <summary>Null for a connection in memory.</summary>
    private readonly Socket? _socket;
    private readonly Stream _stream;
    private readonly OutputBuffer _output = new();
    private readonly InputBuffer _received = new();
    private readonly RespReader _reader;
    private readonly Client _client;
    private readonly PendingReplies _pending;
    private readonly Pipeline _pipeline;
    private readonly CancellationTokenSource _closing = new();
    private readonly ConnectionGuard _guard;

    private RedisConnection(CommandRunner runner, AccessControl? access, TimeProvider time, ConnectionContext connection)
    {
        _runner = runner;
        var limits = runner.Server.Sessions.Limits;
        _connection = connection;
        _socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
        _stream = connection.Features.GetRequiredFeature<Stream>();
        _reader = new RespReader(limits.CommandValueBytes.Most);
        var certificate = AccessList.CredentialOf((_stream as SslStream)?.RemoteCertificate as X509Certificate2);
        ClientConnection ends = new(connection.RemoteEndPoint, connection.LocalEndPoint, Close, connection.Abort);
        WaitingClient waiting = new(runner.Server.Sessions.Waits, limits, runner.Requests, HasClosed);
        _client = new Client(runner.Server.Clients, ends, new Login(access, certificate), runner.Server.Sessions, waiting);
        _pending = new PendingReplies(_client, _stream);
        _pipeline = new Pipeline(runner, _client, _pending, _output);
        _guard = new ConnectionGuard(limits, time, connection.Abort, refusal => runner.Server.Sessions.Refusals.Report(refusal, _client.Address), () => _client.Login.IsComplete);
        _client.UnixUser = ClientSockets.UserOf(_socket);
    }

    public long Id => _client.Id;

    public WaitingClient Waiting => _client.Waiting;

    public TimeSpan Age => _client.Age;

    public Dialect Dialect => _client.Dialect;

    /// <param name="access">Null to let everybody do everything.</param>
    public static async Task ServeAsync(
        CommandRunner runner, AccessControl? access, OpenConnections open, TimeProvider time, ConnectionContext connection)
    {
        using RedisConnection served = new(runner, access, time, connection);
        open.Add(served);
        runner.Server.Clients.Add(served._client);
        try
        {
            if (served._socket is { } socket)
            {
                ClientSockets.KeepAlive(socket);
            }

            var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
            await using var onStop = stopping.UnsafeRegister(static closing => ((CancellationTokenSource)closing!).Cancel(), served._closing);
            var endingInput = Platform.Current.ShutdownEndsReceive ? served._closing.Token : default;
            await using var registration = endingInput.UnsafeRegister(static served => ((RedisConnection)served!).EndInput(), served);
            served._guard.AwaitLogin();
            await served.ServeAsync(served._closing.Token);
            await served.Dialect.EndAsync(served._stream);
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
        _guard.Dispose();
        _received.Dispose();
        _output.Dispose();
        _client.Dispose();
        _pipeline.Abandon();
    }

    private bool HasClosed() =>
        _socket is null ? _connection.ConnectionClosed.IsCancellationRequested : ClientSockets.HasClosed(_socket);

    /// <summary>A proxy needs no replies to its last commands. The goodbye reports those commands as not run.</summary>
    private void EndInput()
    {
        if (!Dialect.FailsOver && _socket is not null)
        {
            ClientSockets.EndInput(_socket);
        }
    }

    private async Task ServeAsync(CancellationToken stopping)
    {
        var early = _connection.Features.Get<EarlyConnection>();
        _client.Database = early?.Database ?? 0;
        for (var roundsLeft = ClientSockets.RoundsAfterStop; roundsLeft > 0; roundsLeft -= stopping.IsCancellationRequested ? 1 : 0)
        {
            var endingReceive = Platform.Current.ShutdownEndsReceive && !Dialect.FailsOver ? default : stopping;
            int count;
            try
            {
                count = await (early?.ReceiveAsync(_received.Room, endingReceive) ?? ReceiveAsync(endingReceive));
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

            var round = SocketRound.Current;
            _received.Advance(count);
            Waiting.NoteReceive();
            var receivedAt = _runner.Server.Sessions.Time.GetTimestamp();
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
                    _guard.EndInput(); // the command is complete, and may wait for the storage
                    var arrivedAt = receivedAt;
                    if (!Dialect.Admits(arguments, ref arrivedAt))
                    {
                        continue;
                    }

                    Call call = new(arguments, _client, _runner.Server) { ArrivedAt = arrivedAt };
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
                    // As RunPipelineAsync. Most commands wait here, and each async method between them and the store costs CPU.
                    while (!_pipeline.IsIdle)
                    {
                        await _pipeline.RunNextAsync();
                        await SendIfLargeAsync();
                    }

                    result = _client.HasQuit ? result : AnswerWithoutCommand(result, ref unread);
                    await SendIfLargeAsync();
                }
            }

            await RunPipelineAsync();
            if (!_output.Bytes.IsEmpty)
            {
                await round;
            }

            await SendAsync();
            if (_client.HasQuit || result == RespResult.Malformed)
            {
                return;
            }

            _received.Keep(unread.Length);
        }
    }

    private ValueTask<int> ReceiveAsync(CancellationToken ending) =>
        _client.Inbox.IsSubscribed ? ReceiveAsSubscriberAsync(ending) : _stream.ReadAsync(_received.Room, ending);

    private ValueTask<int> ReceiveAsSubscriberAsync(CancellationToken ending) =>
        new MessagePump(_client.Inbox, _output, SendAsync).ReceiveAsync(token => _stream.ReadAsync(_received.Room, token), ending);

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
        result = result == RespResult.Incomplete ? _guard.KeepOrDrop(_reader, ref unread) : result;
        if (result == RespResult.Malformed)
        {
            _pipeline.Write(_runner.RefuseMalformed(_client, _reader.Problem));
        }
        else if (result != RespResult.Incomplete && Dialect.AdmitsSkipped())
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
            using var timer = sending.IsCompleted ? null : _guard.AbortIfSlow();
            await sending;
            _output.Dispose();
        }

        _pipeline.ReleaseReplies();
        _client.Inbox.Subscriber?.NoteSent();
    }
}
