using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The checks that every command passes, from a client, a queue or a script alike.</summary>
internal static class Admission
{
    /// <summary>As <see cref="Check"/>, for a command that has just arrived.</summary>
    public static Operation CheckFromClient(Call call)
    {
        var pending = call.Client.Pending;
        if (pending.Caching.Blocks(call.Command, call.Arguments) && call.Client.Login.IsComplete)
        {
            pending.Caching.NoteBlocked(call.Command!, call.Arguments, isInTransaction: pending.Queued is not null);
            throw CachingRequest.Error();
        }

        return Check(call);
    }

    /// <summary>Returns what the command does to its keys.</summary>
    /// <exception cref="CommandException">The command may not run.</exception>
    public static Operation Check(Call call)
    {
        if (!call.Client.Login.TryFindCaller(out var caller) && call.Command?.Has(Traits.BeforeLogin) is not true)
        {
            throw Errors.NotLoggedIn();
        }

        var command = call.Command ?? throw Topologies.NoSentinel(call) ?? UnknownCommands.ErrorFor(call.Arguments);
        if (call.IsHidden)
        {
            throw CommandNames.ErrorFor(command);
        }

        if (!command.Takes(call.Arguments.Count))
        {
            throw Errors.WrongArity(command);
        }

        if (call.Arguments.Count > 1)
        {
            command.Subcommands?.Find(call);
        }

        // Ask the row: CLIENT KILL and CONFIG SET can need the right to flush, but they end no session.
        if (command.Operation == Operation.Flush && call.Server.Sessions.AllowsFlush is false)
        {
            throw Errors.FlushTurnedOff();
        }

        var operation = command.OperationOf?.Invoke(call.Arguments) ?? command.Operation;
        if (caller is not null)
        {
            CheckCommandRules(call, caller, command);
            CheckRights(call, caller, operation | command.NeedsRightsOf);
        }

        if (call.Client.IsOnlySubscriber && !command.Has(Traits.WhileSubscribed))
        {
            var hasSubcommand = command.Subcommands is not null && call.Arguments.Count > 1;
            throw Errors.WhileSubscribed(command, hasSubcommand ? call.Arguments.WordAt(1) : null);
        }

        if (RefusedSelect.Blocks(command, call.Client.Database))
        {
            throw RefusedSelect.Error();
        }

        CheckNeeds(call, command);
        return operation;
    }

    /// <summary>As in Redis, no rule forbids the commands of a login.</summary>
    private static void CheckCommandRules(Call call, Caller caller, Command command)
    {
        if (caller.Commands is not { } rules || command.Has(Traits.BeforeLogin))
        {
            return;
        }

        var firstArgument = call.Arguments.Count > 1 ? call.Arguments.WordAt(1) : null;
        var isAllowed = command.RuledAs is { } ruledAs
            ? rules.Allows(ruledAs(call.Arguments), firstArgument: null, hasSubcommands: false)
            : rules.Allows(command.Name, firstArgument, command.Subcommands is not null);
        if (ExportCommands.Include(command) || !isAllowed)
        {
            throw Probes.Quieten(Errors.ForbiddenCommand(caller, command), call.Arguments);
        }
    }

    private static void CheckRights(Call call, Caller caller, Operation operation)
    {
        var missing = SessionService.FindMissingRights(caller, operation);
        for (var key = 0; key < call.KeyCount; key++)
        {
            missing |= SessionService.FindMissingRights(caller, operation, call.NameOfKey(key).Span);
        }

        if (missing != Rights.None)
        {
            var error =
                call.Command!.Need is Need.Messages
                    ? Errors.ForbiddenChannel(caller, missing)
                    : Errors.Forbidden(caller, missing);
            throw Probes.Quieten(error, call.Arguments);
        }
    }

    private static void CheckNeeds(Call call, Command command)
    {
        var need = command.Need;
        if (need is Need.WholeDatabase or Need.AllDatabases)
        {
            call.Require(Databases.KeyOf(call.Client.Database, default), need.Value, command.Name);
        }

        if (need is Need.Messages && call.Server.Sessions.Store.WhyUnsupported(default, Need.Messages) is { } reason)
        {
            throw Probes.Quieten(Errors.Unsupported(reason, command.Name), call.Arguments);
        }

        for (var index = 0; index < call.KeyCount; index++)
        {
            var key = call.KeyAt(index);
            if (need is not null)
            {
                call.Require(key, need.Value, command.Name);
            }

            call.Require(key, Need.Key, "this key");
        }
    }
}
