using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Http;
using Holdfast.Sessions;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Redis;

/// <summary>Serves one connection of a Redis client.</summary>
/// <remarks>
/// The commands of a pipeline start without waiting for each other, so that their writes share an fsync. Commands for the same key wait.
/// The first command that waits writes to the connection, and the others to buffers, which are sent in order.
/// </remarks>
internal sealed class RedisConnection(
    RedisCommands commands, BufferBudget budget, LimitsOptions limits, AccessControl? access, TimeProvider time, ConnectionContext connection)
{
    private const int MaxStarted = 16;

    /// <summary>A value of <see cref="BufferBudget.ExemptBytes"/> with its key, options and lengths.</summary>
    private const int ExemptCommandBytes = BufferBudget.ExemptBytes + (4 * 1024);

    private readonly PipeReader _input = connection.Transport.Input;
    private readonly PipeWriter _output = connection.Transport.Output;
    private readonly RespReader _reader = new(limits.MaxValueBytes);
    private readonly List<(SessionKey Key, bool IsAlone, ValueTask<long> Execution, ArrayBufferWriter<byte>? Reply)> _started = [];
    private readonly RedisLogin _login = new(access, connection);
    private bool _isResp3;
    private long _reservedForInput;
    private long _reservedForOutput;
    private ITimer? _slowInput;

    public async Task RunAsync()
    {
        // Clients keep connections open for days. TCP finds out which clients are gone.
        if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 300);
        }

        // When the service stops, the client gets the replies to all commands that have arrived.
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        await using var registration = stopping.UnsafeRegister(static input => ((PipeReader)input!).CancelPendingRead(), _input);
        await using var loginDeadline = _login.StartDeadline(time);
        try
        {
            await ServeAsync();
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The client disconnected.
        }
        finally
        {
            _slowInput?.Dispose();
            budget.Release(_reservedForInput + _reservedForOutput);
        }
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            var reading = _input.ReadAsync();
            if (reading.IsCompleted)
            {
                await Task.Yield(); // others wait for this thread
            }

            var read = await reading;
            var buffer = read.Buffer;
            var result = RespResult.Command;
            var isQuit = false;
            while (!isQuit && (result = _reader.Read(ref buffer)) is RespResult.Command or RespResult.Skipped)
            {
                var command = _login.Check(commands.Parse(_reader));
                isQuit = command.Action == RedisAction.Quit;
                if (MustWait(command))
                {
                    await FinishAsync();
                    await Task.Yield();
                }

                Start(command);
                if (!await FlushAsync(isRequired: false))
                {
                    return;
                }
            }

            await FinishAsync();
            if (result == RespResult.Incomplete && !TryReserveInput(buffer.Length))
            {
                result = _reader.Skip(ref buffer, "max_buffered_bytes");
                TryReserveInput(buffer.Length);
            }

            if (result == RespResult.Malformed)
            {
                new RespWriter(_output, _isResp3).WriteLine("-ERR Protocol error: expected an array of strings");
            }

            _input.AdvanceTo(buffer.Start, buffer.End);
            if (!await FlushAsync(isRequired: true) || isQuit || result == RespResult.Malformed || read.IsCompleted || read.IsCanceled)
            {
                return;
            }
        }
    }

    private bool MustWait(in RedisCommand command)
    {
        if (_started.Count == 0)
        {
            return false;
        }

        if (_started.Count == MaxStarted || command.MoreKeys.Length > 0 || _started[^1].IsAlone)
        {
            return true;
        }

        foreach (var (key, _, _, _) in _started)
        {
            if (key == command.Key && !key.Utf8.IsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    private void Start(in RedisCommand command)
    {
        _isResp3 = command.Protocol == 0 ? _isResp3 : command.Protocol == 3;
        var reply = _started.Count == 0 ? null : new ArrayBufferWriter<byte>();
        var execution = commands.ExecuteAsync(command, new RespWriter((IBufferWriter<byte>?)reply ?? _output, _isResp3), connection);
        if (reply is null && execution.IsCompletedSuccessfully)
        {
            _reservedForOutput += execution.Result;
        }
        else
        {
            _started.Add((command.Key, command.MoreKeys.Length > 0, execution, reply));
        }
    }

    private async ValueTask FinishAsync()
    {
        foreach (var (_, _, execution, reply) in _started)
        {
            _reservedForOutput += await execution;
            if (reply is not null)
            {
                _output.Write(reply.WrittenSpan);
            }
        }

        _started.Clear();
    }

    /// <summary>Sends the replies. Returns false when the client is gone.</summary>
    /// <param name="isRequired">False to send only if much has gathered.</param>
    private async ValueTask<bool> FlushAsync(bool isRequired)
    {
        if (!isRequired && (_started.Count > 0 || (_reservedForOutput == 0 && _output.UnflushedBytes <= BufferBudget.ExemptBytes)))
        {
            return true;
        }

        var flushing = _output.FlushAsync();
        using var timer = flushing.IsCompleted ? null : AbortIfSlow();
        var flushed = await flushing;
        budget.Release(_reservedForOutput);
        _reservedForOutput = 0;
        return !flushed.IsCompleted;
    }

    /// <summary>Counts the received part of a command in the budget. Returns false when there is no room, or before the login.</summary>
    private bool TryReserveInput(long bytes)
    {
        var reserved = bytes > ExemptCommandBytes ? bytes : 0;
        if (reserved > _reservedForInput && !(_login.IsComplete && budget.TryReserve(reserved - _reservedForInput)))
        {
            return false;
        }

        budget.Release(Math.Max(0, _reservedForInput - reserved));
        _reservedForInput = reserved;
        if (reserved == 0)
        {
            _slowInput?.Dispose();
            _slowInput = null;
        }
        else
        {
            _slowInput ??= AbortIfSlow();
        }

        return true;
    }

    /// <summary>Ends the connection of a client that is slower than HTTP allows: 100 KiB per second after ten seconds.</summary>
    private ITimer AbortIfSlow() => time.CreateTimer(
        static connection => ((ConnectionContext)connection!).Abort(), connection,
        TimeSpan.FromSeconds(10 + (limits.MaxValueBytes / (100 * 1024))), Timeout.InfiniteTimeSpan);
}

/// <summary>Checks the rights of one connection's client.</summary>
/// <remarks>The caller is looked up for each command, so that a token that was removed from the access file ends on open connections too.</remarks>
/// <param name="access">Null to let everybody do everything.</param>
internal sealed class RedisLogin(AccessControl? access, ConnectionContext connection)
{
    private readonly string? _certificate = AccessList.CredentialOf(connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate);
    private string? _token;

    /// <summary>Whether the client may send commands for sessions.</summary>
    public bool IsComplete => access is null || access.Find(_token, _certificate) is not null;

    /// <summary>Closes the connection unless the client logs in within ten seconds. Otherwise strangers could hold all connections for ever.</summary>
    public ITimer? StartDeadline(TimeProvider time) => IsComplete ? null : time.CreateTimer(
        _ =>
        {
            if (!IsComplete)
            {
                connection.Abort();
            }
        },
        null, TimeSpan.FromSeconds(10), Timeout.InfiniteTimeSpan);

    /// <summary>Returns the command, or an error if the client may not use it.</summary>
    public RedisCommand Check(in RedisCommand command)
    {
        if (access?.HasTokens is not true && command.IsLogin)
        {
            return RedisCommand.Error("Holdfast has no password: remove the password from the client's settings");
        }

        if (access is null)
        {
            return command;
        }

        var token = command.IsLogin ? AccessList.CredentialOf(command.Value.ToArray()) : _token;
        if (access.Find(token, _certificate) is not { } caller)
        {
            return command.Action == RedisAction.Quit ? command
                : RedisCommand.Answer(command.IsLogin ? "-WRONGPASS invalid token" : "-NOAUTH Authentication required", StatusCodes.Status401Unauthorized);
        }

        _token = token;
        var needed = command.Action switch
        {
            RedisAction.Get or RedisAction.GetFields or RedisAction.GetTtl or RedisAction.Exists => Rights.Read,
            RedisAction.Set or RedisAction.SetIfAbsent or RedisAction.SetNx or RedisAction.Touch => Rights.Write,
            RedisAction.TouchAndGet => Rights.Read | Rights.Write,
            RedisAction.Delete => Rights.Delete,
            _ => Rights.None,
        };
        var missing = caller.FindMissing(needed, command.Key.Utf8.Span);
        foreach (var key in command.MoreKeys)
        {
            missing |= caller.FindMissing(needed, key.Utf8.Span);
        }

        return missing == Rights.None ? command : RedisCommand.Answer($"-NOPERM this caller does not have the right to {AccessList.ToText(missing)} this session", StatusCodes.Status403Forbidden);
    }
}
