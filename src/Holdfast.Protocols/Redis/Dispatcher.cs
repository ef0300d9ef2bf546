using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Batching;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Protocols.Redis;

/// <summary>Checks, queues and counts commands, by the rows of the command table. A <see cref="Batch"/> runs them.</summary>
public sealed class Dispatcher(RedisServer server, CommandMetrics metrics, IRequestCounter requests, TimeProvider time)
{
    private static readonly Reply s_queued = Reply.Status("QUEUED");

    public RedisServer Server => server;

    public IRequestCounter Requests => requests;

    public SharedBatches Shared { get; } = new(server.Sessions);

    /// <summary>Admits, queues or refuses a command. It throws nothing.</summary>
    public void Begin(PendingCommand command)
    {
        command.Start(time.GetTimestamp(), CommandTracing.Begin(command.Command));
        command.Client.NoteCommand(
            command.Command?.Name,
            command.Command?.Subcommands?.NameIn(command.Arguments),
            command.Started
        );
        command.Client.UsesSubscriptions |= command.Command?.Has(Traits.Subscribes) is true;
        try
        {
            command.Operation = Admission.CheckFromClient(command);
            command.IsAdmitted = command.Client.Pending.Queued is null || command.Command!.Has(Traits.NeverQueued);
            if (!command.IsAdmitted)
            {
                command.Client.Pending.Queue(command.Arguments);
                (command.Reply, command.IsFinished) = (s_queued, true);
            }
        }
        catch (Exception failure)
        {
            command.Fail(failure);
        }
    }

    /// <summary>Counts a finished command, and returns its reply.</summary>
    public Reply End(PendingCommand command)
    {
        var (client, operation) = (command.Client, command.Operation);
        var (outcome, reply) = command.Failure is { } failure ? Fail(command, failure) : (OutcomeOf(command), command.Reply);
        if (command.Failure is null)
        {
            metrics.CountLookups(command.Effect, operation);
            command.Command?.OnSuccess?.Invoke(command, reply);
        }

        var hasStored = command.Effect.Written.Writes > 0;
        if (hasStored)
        {
            client.NoteStored();
        }

        // A delete that has found no key counts too: it may repeat a logout that no replica has yet.
        if (((operation | command.Effect.Done) & (Operation.Write | Operation.Delete | Operation.Renew | Operation.Flush)) != 0)
        {
            client.NoteWrite();
        }

        var ended = time.GetTimestamp();
        var isServed = command is { Failure: null, KeyCount: > 0 } && client.Login.Credential is not null;
        server.Sessions.Observers.NoteAnswered(
            new()
            {
                LoggedInFrom = isServed ? client.Address : null,
                Written = command.Effect.Written,
                Writer = hasStored ? WriterOf(client) : default,
                Trouble = FindTrouble(command, ended) is { } trouble ? (trouble, command.NamedKeys()) : null,
            }
        );

        if (client.Pending.Queued is not null && command.IsAdmitted && command.Command!.Has(Traits.EndsTransaction))
        {
            client.Pending.Clear();
        }

        // What a queue or a script did counts as one request. A command that was refused before it reached the store counts as none of its kind.
        var done = command.Effect.Done;
        Count(
            command.Command,
            done == Operation.None || operation == Operation.None ? done : operation,
            outcome,
            time.GetElapsedTime(command.Started, ended),
            command.HasWaited
        );
        CountErrors(command, reply);
        CommandTracing.End(command.Span, outcome);
        return reply;
    }

    /// <summary>Answers a command that the reader has skipped.</summary>
    public Reply RefuseSkipped(Client client, RespResult reason)
    {
        var error = Errors.Skipped(reason, server.Sessions.Limits, client.Login.IsComplete);
        client.Pending.Spoil();
        var (outcome, reply) = Fail(client, error);
        Count(null, Operation.None, outcome, TimeSpan.Zero);
        server.ErrorReplies.Count(reply);
        return reply;
    }

    /// <summary>Answers bytes that are no command.</summary>
    public Reply Refuse(Client client, CommandException error) => Fail(client, error).Reply;

    private static Writer WriterOf(Client client)
    {
        client.Login.TryFindCaller(out var caller);
        return new(caller?.Name, client.Dialect.Via, client.Remote?.Address, client.UnixUser);
    }

    /// <summary>Tells a hit from a miss, and a write from one whose condition did not hold.</summary>
    private static Outcome OutcomeOf(PendingCommand command)
    {
        if (command.Effect.Done != Operation.Read || (command.Operation & Operation.Delete) != 0)
        {
            return Outcome.Done;
        }

        if ((command.Operation & Operation.Write) != 0)
        {
            return Outcome.Exists;
        }

        return command.Effect.Hits > 0 ? Outcome.Done : Outcome.Missing;
    }

    private (Outcome Outcome, Reply Reply) Fail(PendingCommand command, Exception failure)
    {
        var client = command.Client;

        // A GUI lists keys again and again, and hurts nobody. An application has also written.
        var isBrowsing = command.Command?.Operation == Operation.List && client.WrittenTo is null;
        var (outcome, reply) = Fail(client, failure, isBrowsing);
        RefusedListings.Note(command, failure);

        // A health check sends PING without a password.
        if (outcome == Outcome.NotLoggedIn && command.Command?.Operation is not (null or Operation.None))
        {
            server.Sessions.Users.NoteRefused(client.Address);
        }

        client.Database = command.Database;
        if (client.Pending.Queued is null)
        {
            client.Database = RefusedSelect.DatabaseAfter(command.Arguments, client.Database);
            if (UnreadErrors.MustClose(command.Arguments, failure))
            {
                client.Connection.Close();
            }
        }

        return (outcome, command.IsAdmitted ? reply : TransactionCommands.NoteRefused(command, reply));
    }

    private (Outcome Outcome, Reply Reply) Fail(Client client, Exception failure, bool isBrowsing = false)
    {
        if (failure is not (CommandException or OperationException))
        {
            failure = OperationException.StorageFailed(server.Sessions.Failures.Faulted(StoreOperation.Read, failure, null));
        }

        var error = failure as CommandException ?? Errors.Of((OperationException)failure);
        if (error.Refusal is { } refusal)
        {
            server.Sessions.Refusals.Report(refusal, client.Address, client.Login.IsComplete && !isBrowsing);
        }

        return (error.Outcome, Reply.Error(error.Message));
    }

    /// <summary>After this process has stood still, only the client's hang-up shows that a command has waited for long.</summary>
    /// <remarks>A proxy that hangs up on a silent instance has another one.</remarks>
    private Trouble? FindTrouble(PendingCommand command, long ended)
    {
        var (hasFailed, took) = (command.Failure is OperationException, time.GetElapsedTime(command.Arrival.Latest, ended));
        var tookAtMost = took + command.Arrival.Uncertainty;
        if (!command.IsAdmitted || (!hasFailed && tookAtMost < Trouble.SlowFrom))
        {
            return null;
        }

        var (isProxied, isSlow) = (command.Client.Waiting.Fence is not null, took >= Trouble.SlowFrom);
        var isLost = hasFailed || ((isSlow || !isProxied) && command.Client.Connection.Wire.HasClosed());
        return isLost || isSlow
            ? new(hasFailed, isSlow ? took : tookAtMost, isLost && command.Operation.HasFlag(Operation.Read), isProxied)
            : null;
    }

    /// <summary>The reply of EXEC has the errors of its commands.</summary>
    private void CountErrors(Call call, in Reply reply)
    {
        server.ErrorReplies.Count(reply);
        foreach (var queued in call.Command?.Has(Traits.EndsTransaction) is true ? reply.Items : [])
        {
            server.ErrorReplies.Count(queued);
        }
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
