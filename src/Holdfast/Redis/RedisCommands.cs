using System.Buffers;
using Holdfast.Configuration;
using Holdfast.Http;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Redis;

/// <summary>
/// Executes commands on the sessions that HTTP serves. A command is counted as the HTTP request that does the same: GET, POST or DELETE.
/// PATCH stands for a new expiry.
/// </summary>
internal sealed class RedisCommands(
    HoldfastOptions options,
    ISessionStore store,
    TimeProvider time,
    RequestMetrics metrics,
    BufferBudget budget,
    ILogger logger)
{
    public static readonly string Version = BuildInfo.Version.Split('+')[0];

    private long? _lockWarned;

    public RedisCommand Parse(RespReader arguments) => RedisCommand.Parse(arguments, options);

    /// <summary>Writes the reply. Returns the number of bytes that the reply reserves in the budget. Release them after sending.</summary>
    /// <remarks>
    /// Nothing is cancelled when the connection closes: a client that has closed only its sending side still waits for its replies. No
    /// exception leaves this method, because other commands may still use the same input.
    /// </remarks>
    public async ValueTask<long> ExecuteAsync(RedisCommand command, RespWriter reply, ConnectionContext connection)
    {
        var (method, operation) = command.Action switch
        {
            RedisAction.Get or RedisAction.GetFields or RedisAction.GetTtl or RedisAction.Exists => (HttpMethods.Get, StoreOperation.Read),
            RedisAction.Set or RedisAction.SetIfAbsent or RedisAction.SetNx => (HttpMethods.Post, StoreOperation.Write),
            RedisAction.Touch or RedisAction.TouchAndGet => (HttpMethods.Patch, StoreOperation.Write),
            RedisAction.Delete => (HttpMethods.Delete, StoreOperation.Delete),
            _ => ("", default),
        };
        if (method.Length == 0)
        {
            AnswerWithoutStore(command, reply);
            return 0;
        }

        var started = time.GetTimestamp();
        var status = StatusCodes.Status200OK;
        var hasReply = false;
        long reserved = 0;
        try
        {
            if (operation == StoreOperation.Read || command.Action == RedisAction.TouchAndGet)
            {
                var result = await store.GetAsync(command.Key, CancellationToken.None);
                using var value = result.Value;
                hasReply = true;
                status = WriteValue(command, reply, result, out reserved);
                if (command.Action == RedisAction.TouchAndGet && status == StatusCodes.Status200OK)
                {
                    await RenewAsync(command.Key, value!, command.Ttl);
                }
            }
            else
            {
                status = WriteAcknowledgement(command, operation, reply, await WriteAsync(command));
            }
        }
        catch (Exception fault)
        {
            logger.StoreFault(fault, operation, RequestIds.None);
            metrics.StoreFaulted(operation);
            status = StatusCodes.Status500InternalServerError;
            if (hasReply)
            {
                connection.Abort(); // or the client takes a part of the value for the whole
            }
            else
            {
                reply.WriteLine("-ERR internal error, see the log of Holdfast");
            }
        }

        metrics.Record(method, status, time.GetElapsedTime(started));
        return reserved;
    }

    private void AnswerWithoutStore(in RedisCommand command, RespWriter reply)
    {
        switch (command.Action)
        {
            case RedisAction.Hello:
                reply.WriteHello(Version);
                return;
            case RedisAction.AnswerValue:
                reply.WriteString(command.Value);
                return;
            case RedisAction.RefuseLock when _lockWarned is not { } warned || time.GetElapsedTime(warned) >= TimeSpan.FromMinutes(1):
                _lockWarned = time.GetTimestamp(); // PHP asks dozens of times for each page
                logger.RedisLockRefused();
                goto default;
            default:
                reply.WriteLine(command.Line);
                break;
        }

        if (command.Limit is { } limit)
        {
            metrics.LimitHit(limit);
        }

        if (command.Line[0] == '-')
        {
            metrics.Record("", command.Status, TimeSpan.Zero);
        }
    }

    /// <summary>A failed renewal must not cost the client its value, which would log out a user.</summary>
    private async ValueTask RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl)
    {
        try
        {
            var result = await store.RenewAsync(key, served, ttl, CancellationToken.None);
            if (result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace)
            {
                logger.StorageFailed(StoreOperation.Write, result.Reason ?? result.Status.ToString(), RequestIds.None);
                metrics.StorageFailed(StoreOperation.Write, result.Status);
            }
        }
        catch (Exception fault)
        {
            logger.StoreFault(fault, StoreOperation.Write, RequestIds.None);
            metrics.StoreFaulted(StoreOperation.Write);
        }
    }

    private ValueTask<WriteResult> WriteAsync(in RedisCommand command) => command.Action switch
    {
        RedisAction.Set => store.SetAsync(command.Key, command.Value, command.Ttl, CancellationToken.None),
        RedisAction.SetIfAbsent or RedisAction.SetNx => store.SetIfAbsentAsync(command.Key, command.Value, command.Ttl, CancellationToken.None),
        RedisAction.Delete when command.MoreKeys.Length > 0 => DeleteAllAsync(command),
        RedisAction.Delete => store.DeleteAsync(command.Key, CancellationToken.None),
        _ => store.TouchAsync(command.Key, command.Ttl, CancellationToken.None),
    };

    private async ValueTask<WriteResult> DeleteAllAsync(RedisCommand command)
    {
        var result = await store.DeleteAsync(command.Key, CancellationToken.None);
        foreach (var key in command.MoreKeys)
        {
            var next = await store.DeleteAsync(key, CancellationToken.None);
            result = result.Status == StoreStatus.Ok ? next : result;
        }

        return result;
    }

    private int WriteAcknowledgement(in RedisCommand command, StoreOperation operation, RespWriter reply, in WriteResult result)
    {
        switch (result.Status)
        {
            case StoreStatus.Ok when command.Action == RedisAction.Delete:
                reply.WriteInteger(1 + command.MoreKeys.Length); // the store does not tell whether they existed
                return StatusCodes.Status204NoContent;
            case StoreStatus.Ok when command.Action == RedisAction.Touch:
                reply.WriteInteger(1);
                return StatusCodes.Status200OK;
            case StoreStatus.Ok:
                reply.WriteLine(command.Action == RedisAction.SetNx ? ":1" : "+OK");
                return StatusCodes.Status201Created;
            case StoreStatus.Exists:
                reply.WriteLine(command.Action == RedisAction.SetNx ? ":0" : reply.Null);
                return StatusCodes.Status200OK;
            case StoreStatus.NotFound:
                reply.WriteInteger(0);
                return StatusCodes.Status404NotFound;
            default:
                return WriteFailure(operation, reply, result.Status, result.Reason);
        }
    }

    private int WriteValue(in RedisCommand command, RespWriter reply, in ReadResult result, out long reserved)
    {
        reserved = 0;
        var value = result.Value;
        if (value is null && result.Status != StoreStatus.NotFound)
        {
            return WriteFailure(StoreOperation.Read, reply, result.Status, result.Reason);
        }

        // The fields of .NET are copied once more, to find them.
        var bytes = value is null ? 0 : command.Action switch
        {
            RedisAction.Get or RedisAction.TouchAndGet => value.Length,
            RedisAction.GetFields => 2L * value.Length,
            _ => 0,
        };
        if (bytes > BufferBudget.ExemptBytes)
        {
            if (!budget.TryReserve(bytes))
            {
                metrics.LimitHit("max_buffered_bytes");
                reply.WriteLine("-ERR limits.max_buffered_bytes is used up, try again");
                return StatusCodes.Status503ServiceUnavailable;
            }

            reserved = bytes;
        }

        switch (command.Action)
        {
            case RedisAction.Exists:
                reply.WriteInteger(value is null ? 0 : 1);
                break;
            case RedisAction.GetTtl:
                reply.WriteInteger(value switch { null => -2, { TtlSecondsLeft: 0 } => -1, _ => value.TtlSecondsLeft });
                break;
            case RedisAction.GetFields:
                WriteFields(command.Fields, reply, value);
                break;
            case var _ when value is null:
                reply.WriteLine(reply.Null);
                break;
            default:
                reply.WriteString(value);
                break;
        }

        return value is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
    }

    /// <summary>HMSET stores its fields and their values as they arrived: <c>$6 absexp $2 -1 …</c>, with a line end after each part.</summary>
    private static void WriteFields(string[] names, RespWriter reply, SessionValue? value)
    {
        RespReader fields = new(int.MaxValue);
        if (value is not null)
        {
            ArrayBufferWriter<byte> copy = new(value.Length + 4);
            copy.Write("*6\r\n"u8);
            value.CopyTo(copy);
            ReadOnlySequence<byte> stored = new(copy.WrittenMemory);
            if (fields.Read(ref stored) != RespResult.Command || !stored.IsEmpty)
            {
                reply.WriteLine("-WRONGTYPE the value of this key was not written with HMSET");
                return;
            }
        }

        reply.WriteArray(names.Length);
        foreach (var name in names)
        {
            var index = name switch { RedisCommand.AbsoluteExpiration => 1, RedisCommand.SlidingExpiration => 3, RedisCommand.Data => 5, _ => 0 };
            if (value is null || index == 0)
            {
                reply.WriteLine(reply.Null);
            }
            else
            {
                reply.WriteString(fields[index]);
            }
        }
    }

    /// <summary>An error, and never a missing value: clients would log their users out.</summary>
    private int WriteFailure(StoreOperation operation, RespWriter reply, StoreStatus status, string? reason)
    {
        logger.StorageFailed(operation, reason ?? status.ToString(), RequestIds.None);
        metrics.StorageFailed(operation, status);
        if (status == StoreStatus.OutOfSpace)
        {
            reply.WriteLine("-ERR the storage has no room for more values");
            return StatusCodes.Status507InsufficientStorage;
        }

        reply.WriteLine("-ERR storage unavailable, try again");
        return StatusCodes.Status503ServiceUnavailable;
    }
}
