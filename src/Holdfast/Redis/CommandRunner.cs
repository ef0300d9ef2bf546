using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Telemetry;

namespace Holdfast.Redis;

/// <summary>Checks, queues, runs and counts commands, by the rows of the command table.</summary>
internal sealed class CommandRunner(RedisServer server, CommandMetrics metrics, IRequestCounter requests, TimeProvider time)
{
    /// <summary>Arguments, or queued commands.</summary>
    private const int ShortWork = 32;

    private static readonly Reply s_queued = Reply.Status("QUEUED");

    public RedisServer Server => server;

    public IRequestCounter Requests => requests;

    /// <summary>No exception leaves this method, because other commands may still use the same input.</summary>
    /// <remarks>While the storage answers, nothing is cancelled: a client that has closed only its sending side still gets its replies.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Reply> RunAsync(Call call)
    {
        var started = time.GetTimestamp();
        var span = CommandTracing.Begin(call.Command);
        var (client, database) = (call.Client, call.Client.Database);
        var operation = Operation.None;
        var hasRun = false;
        var outcome = Outcome.Done;
        var reply = s_queued;
        try
        {
            operation = Admission.Check(call);
            if (client.Pending.Queued is not null && !call.Command!.Has(Traits.NeverQueued))
            {
                client.Pending.Queue(call.Arguments);
            }
            else
            {
                hasRun = true;
                if (IsLong(call))
                {
                    await Task.Yield();
                }

                call.Transaction.Leniency = call.Command!.Leniency;
                call.Transaction.Wait.Writer = operation == Operation.Read ? null : call;
                reply = await call.Transaction.RunAsync((call, database), AttemptAsync);
                outcome = OutcomeOf(call.Transaction, operation);
                metrics.CountLookups(call, operation);
            }
        }
        catch (Exception failure)
        {
            (outcome, reply) = Fail(client, failure);
            client.Database = database;
            if (client.Pending.Queued is null && UnreadErrors.MustClose(call.Arguments, failure))
            {
                client.HasQuit = true;
            }

            if (!hasRun)
            {
                reply = TransactionCommands.NoteRefused(call, reply);
            }
        }

        if (client.Pending.Queued is not null && hasRun && call.Command!.Has(Traits.EndsTransaction))
        {
            client.Pending.Clear();
        }

        // What a queue or a script did counts as one request. A command that was refused before it reached the store counts as none of its kind.
        var done = call.Transaction.Done;
        Count(
            call.Command,
            done == Operation.None || operation == Operation.None ? done : operation,
            outcome,
            time.GetElapsedTime(started),
            call.Transaction.Wait.HasBegun
        );
        CommandTracing.End(span, outcome);
        return reply;
    }

    /// <summary>Answers a command that the reader has skipped.</summary>
    public Reply RefuseSkipped(Client client, RespResult reason)
    {
        var limits = server.Sessions.Limits;
        Exception error = Errors.NotLoggedIn();
        if (client.Login.IsComplete && reason == RespResult.Dropped)
        {
            error = OperationException.Busy(limits.BufferedBytes);
        }
        else if (client.Login.IsComplete)
        {
            limits.CommandValueBytes.CountRefusal();
            error = OperationException.TooLong("value", limits.CommandValueBytes, Outcome.ValueTooLarge);
        }

        client.Pending.Spoil();
        var (outcome, reply) = Fail(client, error);
        Count(null, Operation.None, outcome, TimeSpan.Zero);
        return reply;
    }

    /// <summary>Answers bytes that are no command.</summary>
    public Reply RefuseMalformed(Client client, string problem)
    {
        Refusal refusal = new(
            RefusalKind.UnknownCommand,
            "it is not the Redis protocol",
            "Check the client's port, and whether it uses TLS."
        );
        return Fail(client, new CommandException($"ERR Protocol error: {problem}", refusal: refusal)).Reply;
    }

    /// <summary>Whether the command may take so long that it must leave the thread that many sockets share.</summary>
    private static bool IsLong(Call call) =>
        IsLong(call.Command!, call.Arguments)
        || (
            call.Client.Pending.Queued is { } queue
            && (queue.Count > ShortWork || queue.Exists(queued => IsLong(CommandTable.Find(queued[0].Span)!, queued)))
        );

    private static bool IsLong(Command command, Arguments arguments) => arguments.Count > ShortWork || command.Has(Traits.Slow);

    /// <summary>An earlier attempt may have selected another database.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<Reply> AttemptAsync((Call Call, int Database) start)
    {
        var call = start.Call;
        call.Client.Database = start.Database;
        var reply = await call.Command!.RunAsync(call);
        call.Transaction.Cover(reply.Size);
        return reply;
    }

    /// <summary>Tells a hit from a miss, and a write from one whose condition did not hold.</summary>
    private static Outcome OutcomeOf(Transaction transaction, Operation operation)
    {
        if (transaction.Done != Operation.Read || (operation & Operation.Delete) != 0)
        {
            return Outcome.Done;
        }

        if ((operation & Operation.Write) != 0)
        {
            return Outcome.Exists;
        }

        return transaction.HasFound ? Outcome.Done : Outcome.Missing;
    }

    private (Outcome Outcome, Reply Reply) Fail(Client client, Exception failure)
    {
        if (failure is not (CommandException or OperationException))
        {
            failure = OperationException.StorageFailed(server.Sessions.Failures.Faulted(StoreOperation.Read, failure, null));
        }

        var (outcome, message, refusal) = failure is OperationException whole
            ? (whole.Outcome, $"{whole.Code} {whole.Message}", whole.Refusal)
            : (((CommandException)failure).Outcome, failure.Message, ((CommandException)failure).Refusal);
        if (refusal is not null)
        {
            server.Sessions.Refusals.Report(refusal, client.Address);
        }

        return (outcome, Reply.Error(message));
    }

    /// <param name="hasWaited">Such a command was counted as a request when it began to wait.</param>
    private void Count(Command? command, Operation operation, Outcome outcome, TimeSpan duration, bool hasWaited = false)
    {
        metrics.Count(command, outcome, duration);
        if (!hasWaited && (operation != Operation.None || outcome != Outcome.Done)) // a PING is no request for a session
        {
            requests.Count(operation, outcome, duration);
        }
    }
}
