using System.CommandLine;
using System.Globalization;
using Holdfast.Admin;
using Holdfast.Storage;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions</c>: counts the sessions of the running server, explains one, or ends some or all.</summary>
internal static class SessionsCommand
{
    public static Command Create(Terminal terminal) =>
        new("sessions", "Counts the sessions, explains what became of one, or ends some or all.")
        {
            Count(terminal),
            WhyCommand.Create(terminal),
            ExpireUnlistedCommand.Create(terminal),
            DropLockedCommand.Create(terminal),
            EndCommand.Create(terminal),
            EndAll(terminal),
        };

    private static Command Count(Terminal terminal)
    {
        Option<bool> json = new("--json") { Description = "Prints the count as JSON." };
        Command count = new("count", "Shows how many sessions the storage has, and how much space they take.") { json };
        return AdminListener.Attach(terminal, count, changes: false, async (listener, parsed, cancellation) =>
        {
            var type = AdminJson.Default.SessionCount;
            var sessions = await AdminClient.AskAsync(
                listener,
                HttpMethod.Get,
                SessionsEndpoints.CountPath,
                null,
                type,
                cancellation
            );
            if (parsed.GetValue(json))
            {
                terminal.WriteJson(sessions, type);
            }
            else if (sessions.Problem is null)
            {
                Write(terminal.Output, sessions);
            }

            return sessions.Problem is { } problem
                ? terminal.Fail($"the sessions were not counted: {problem}", ExitCode.Failure)
                : ExitCode.Success;
        });
    }

    private static void Write(IAnsiConsole console, SessionCount sessions)
    {
        console.WriteLine(sessions.Summary);
        if (sessions.Databases is null or [{ Database: 0 }])
        {
            return;
        }

        foreach (var (database, count, bytes, isEstimate) in sessions.Databases)
        {
            console.WriteLine($"  database {database}: {SessionCount.Describe(count, bytes, isEstimate)}");
        }
    }

    private static Command EndAll(Terminal terminal)
    {
        Option<bool> yes = new("--yes") { Description = "Does not ask for confirmation. Scripts need this." };
        var database = DatabaseOption();
        Command endAll = new("end-all", "Logs everybody out: removes all sessions from the storage, for all instances.")
        {
            yes,
            database,
        };
        return AdminListener.Attach(terminal, endAll, changes: true, async (listener, parsed, cancellation) =>
        {
            EndAllRequest request = new(parsed.GetValue(database));
            if (!parsed.GetValue(yes) && await FindObjectionAsync(terminal, listener, request, cancellation) is { } objection)
            {
                return terminal.Fail(objection, ExitCode.Failure);
            }

            try
            {
                var type = AdminJson.Default.EndAllRequest;
                var patience = Timeout.InfiniteTimeSpan; // each storage has a limit of its own
                await AdminClient.PostAsync(listener, SessionsEndpoints.EndAllPath, request, type, type, cancellation, patience);
                terminal.Output.MarkupLineInterpolated($"[green]ended[/] {request.Describe()}");
                return ExitCode.Success;
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return terminal.Fail("stopped waiting, but the server goes on. Its log says how it ended.", ExitCode.Failure);
            }
        });
    }

    /// <summary>Asks the operator, and names the server, because a machine can have several. Returns null after a yes.</summary>
    private static async Task<string?> FindObjectionAsync(
        Terminal terminal,
        AdminListener listener,
        EndAllRequest request,
        CancellationToken cancellation
    )
    {
        const string NothingEnded = "no session was ended.";
        if (!terminal.CanAsk)
        {
            return $"{NothingEnded} There is no terminal to ask on: add --yes to end {request.Describe()}.";
        }

        try
        {
            var type = AdminJson.Default.StatusView;
            var status = await AdminClient.AskAsync(
                listener,
                HttpMethod.Get,
                StatusEndpoints.StatusPath,
                null,
                type,
                cancellation
            );
            var contents = status.Sessions is { Problem: null } sessions ? $" It has {sessions.Summary}." : "";
            var question =
                $"This ends {request.Describe()} in the storage of {status.Instance.Address}.{contents}\n"
                + "Their users are logged out, and this cannot be undone.";
            return await terminal.ConfirmAsync(question, cancellation) ? null : NothingEnded;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return NothingEnded;
        }
    }

    public static Option<int?> DatabaseOption() =>
        new("--database")
        {
            Description = "Acts only on this Redis database. HTTP clients use database 0.",
            HelpName = "N",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (
                    int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                    && number < Databases.MaxCount
                )
                {
                    return number;
                }

                result.AddError($"--database needs a number from 0 to {Databases.MaxCount - 1}");
                return null;
            },
        };
}
