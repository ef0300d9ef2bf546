using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>The checks that every command passes, from a client, a queue or a script alike.</summary>
internal static class Admission
{
    /// <summary>Returns what the command does to its keys.</summary>
    /// <exception cref="CommandException">The command may not run.</exception>
    public static Operation Check(Call call)
    {
        if (!call.Client.Login.TryFindCaller(out var caller) && call.Command?.Has(Traits.BeforeLogin) is not true)
        {
            throw Errors.NotLoggedIn();
        }

        var command = call.Command ?? throw UnknownCommands.ErrorFor(call.Arguments);
        if (!command.Takes(call.Arguments.Count))
        {
            throw Errors.WrongArity(command);
        }

        if (call.Arguments.Count > 1)
        {
            command.Subcommands?.Find(call);
        }

        var operation = command.OperationOf?.Invoke(call.Arguments) ?? command.Operation;
        if (caller is not null)
        {
            CheckRights(call, caller, operation);
        }

        if (call.IsPlain)
        {
            CheckForPlainStore(call, command);
        }

        return operation;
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
            var error = Errors.Forbidden(caller, missing);
            throw Probes.Include(call.Arguments) ? new CommandException(error.Message, error.Outcome) : error;
        }
    }

    private static void CheckForPlainStore(Call call, Command command)
    {
        if (command.Has(Traits.WholeDatabase) && (call.Client.Database == 0 || call.Server.Sessions.Listing is null))
        {
            throw Errors.NotOffered(
                $"Cassandra cannot serve {command.Name} in database 0, or during a move",
                "Give that part of the application another database."
            );
        }

        if (!command.WorksOnPlainKeys && !command.Has(Traits.WholeDatabase))
        {
            throw call.KeyCount > 0
                ? Errors.NotOnPlainStore(command.Name)
                : Errors.NotOffered(
                    $"Cassandra cannot serve {command.Name}",
                    "Turn that off in the application, or use another engine."
                );
        }

        foreach (var key in call.AllKeys)
        {
            if (!Databases.IsPlainName(key.Utf8.Span) && call.Server.Sessions.Store.IsPlainKey(key))
            {
                throw Errors.NotOnPlainStore("a key that is empty, has a NUL or is not UTF-8");
            }
        }
    }
}
