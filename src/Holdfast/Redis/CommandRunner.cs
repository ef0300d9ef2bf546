using System.Text.Unicode;
using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Telemetry;

namespace Holdfast.Redis;

/// <summary>Does for every command what its row says: checks it, runs its method, and counts it.</summary>
internal sealed class CommandRunner(
    SessionService sessions,
    CommandMetrics metrics,
    IRequestCounter requests,
    TimeProvider time,
    ILogger logger
)
{
    private long? _lockWarned;

    public SessionService Sessions => sessions;

    /// <summary>No exception leaves this method, because other commands may still use the same input.</summary>
    /// <returns>The reply, and what it has reserved in the budget. Release that after sending.</returns>
    public async ValueTask<(Reply Reply, long Reserved)> RunAsync(Call call)
    {
        var started = time.GetTimestamp();
        var span = CommandTracing.Begin(call.Command);
        var operation = Operation.None;
        long reserved = 0;
        Outcome outcome;
        Reply reply;
        try
        {
            operation = Admit(call);
            reply = await call.Command!.RunAsync(call);
            outcome = sessions.Limits.Buffers.TryCover(ref reserved, reply.Size)
                ? call.StoreOutcome ?? Outcome.Done
                : throw Errors.Busy(sessions.Limits.BufferedBytes);
        }
        catch (Exception failure)
        {
            var error =
                failure as CommandException
                ?? Errors.StorageFailed(sessions.Failures.Faulted(StoreOperation.Read, failure, null));
            (outcome, reply) = (error.Outcome, Reply.Error(error.Message));
            WarnOfLocks(error);
        }

        Count(call.Command, call.StoreOutcome is null ? Operation.None : operation, outcome, time.GetElapsedTime(started));
        CommandTracing.End(span, outcome);
        return (reply, reserved);
    }

    /// <summary>Answers a command that the reader has skipped.</summary>
    public Reply RefuseSkipped(Client client, RespResult reason)
    {
        var error = Errors.NotLoggedIn();
        if (client.Login.IsComplete && reason == RespResult.Dropped)
        {
            error = Errors.Busy(sessions.Limits.BufferedBytes);
        }
        else if (client.Login.IsComplete)
        {
            sessions.Limits.ValueBytes.CountRefusal();
            error = Errors.ValueTooLarge(sessions.Limits.ValueBytes);
        }

        Count(null, Operation.None, error.Outcome, TimeSpan.Zero);
        return Reply.Error(error.Message);
    }

    /// <summary>Returns what the command does to its keys.</summary>
    /// <exception cref="CommandException">The command may not run.</exception>
    private Operation Admit(Call call)
    {
        if (!call.Client.Login.TryFindCaller(out var caller) && call.Command?.WorksBeforeLogin is not true)
        {
            throw Errors.NotLoggedIn();
        }

        var command = call.Command ?? throw Errors.Unknown(call.Arguments[0].Span);
        if (!command.Takes(call.Arguments.Count))
        {
            throw Errors.WrongArity(command);
        }

        var operation = command.OperationOf?.Invoke(call.Arguments) ?? command.Operation;
        var missing = Rights.None;
        for (var index = 0; index < call.KeyCount; index++)
        {
            var key = call.KeyBytesAt(index).Span;
            if (sessions.Limits.KeyBytes.Refuses(key.Length))
            {
                throw Errors.KeyTooLong(sessions.Limits.KeyBytes);
            }

            // The rules of HTTP, except that a key may contain a slash. Keys with a NUL are the service's own.
            if (key.IsEmpty || key.Contains((byte)0) || !Utf8.IsValid(key))
            {
                throw new CommandException("ERR the key is empty, has a NUL or is not UTF-8");
            }

            missing |= caller is null ? Rights.None : SessionService.FindMissingRights(caller, operation, key);
        }

        return missing == Rights.None ? operation : throw Errors.Forbidden(missing);
    }

    private void Count(Command? command, Operation operation, Outcome outcome, TimeSpan duration)
    {
        metrics.Count(command, outcome);
        if (operation != Operation.None || outcome != Outcome.Done) // a PING is no request for a session
        {
            requests.Count(operation, outcome, duration);
        }
    }

    /// <summary>Once a minute, because PHP asks dozens of times for each page.</summary>
    private void WarnOfLocks(CommandException error)
    {
        if (
            error.Message == Errors.NoLocksMessage
            && (_lockWarned is not { } warned || time.GetElapsedTime(warned) >= TimeSpan.FromMinutes(1))
        )
        {
            _lockWarned = time.GetTimestamp();
            logger.RedisLockRefused();
        }
    }
}
