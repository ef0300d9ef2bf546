using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Storage;
using Holdfast.Watching.Stories;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions</c>: counts the sessions of the running server, explains one, or ends some or all.</summary>
internal static class SessionsCommands
{
    private static readonly Argument<string?> s_key = Optional(
        "KEY",
        "A key, a cookie, or a whole Cookie header. Leave it out to read standard input, which keeps it out of the shell's history."
    );
    private static readonly Argument<int> s_ttl = new("TTL")
    {
        Description = "A time with its unit, such as 30d.",
        CustomParser = ParseSeconds,
    };

    public static Option<string?> KeyPrefix { get; } =
        Valued(
            "--key-prefix",
            "TEXT",
            "Your application's key prefix: for a cookie unless it is the default, and for --user if several applications have users."
        );

    public static Option<string?> User { get; } = Valued("--user", "ID", "All sessions of the user with this id.");

    public static Option<string?> Guard { get; } =
        Valued("--guard", "NAME", "For --user: the Laravel guard, Devise scope or Symfony firewall, unless it is the usual one.");

    public static Option<string?> Site { get; } =
        Valued(
            "--site",
            "NAME",
            "For --user, if several ASP.NET Core sites share the storage: the application name, or NAME:SCHEME."
        );

    public static Option<int?> Database { get; } =
        new("--database")
        {
            Description = "Acts only on this Redis database. HTTP clients use database 0.",
            HelpName = "N",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = ParseDatabase,
        };

    public static CommandRow Row =>
        CommandRow.Group(
            "sessions",
            "Counts the sessions, explains what became of one, or ends some or all.",
            new(
                "count",
                "Shows how many sessions the storage has, and how much space they take.",
                Reach.Port,
                [Json],
                CountAsync
            ),
            new(
                "why",
                "Says whether a session is live, or when and how it has ended. With --user, it does so for each session of the last week.",
                Reach.Socket,
                [s_key, KeyPrefix, User, Guard, Site, Database, Json],
                WhyAsync
            ),
            new(
                "expire-unlisted",
                "Sets a TTL on permanent keys that SCAN misses because they predate listing.",
                Reach.Socket,
                [s_ttl, Yes, Database],
                ExpireUnlistedAsync
            ),
            new(
                "drop-locked",
                "Deletes the keys that need a lost secret. Recognized sessions stay.",
                Reach.Socket,
                [Yes],
                DropLockedAsync
            ),
            EndCommand.Row,
            new(
                "erase",
                "Ends a user's sessions, and removes all that Holdfast knows of that user.",
                Reach.Socket,
                [User, KeyPrefix, Guard, Site, Database, Yes],
                EraseAsync
            ),
            new(
                "end-all",
                "Logs everybody out: removes all sessions from the storage, for all instances.",
                Reach.Socket,
                [Yes, Database],
                EndAllAsync
            )
        );

    /// <summary>Returns what stands for the errors of the parser, which would quote the key. Returns null for a command without a key.</summary>
    public static string? FindUsage(string command) =>
        command switch
        {
            "why" =>
                "sessions why takes one key or cookie, in quotes or on standard input, a text after --key-prefix, and a number after --database. "
                    + "See 'holdfast sessions why --help'.",
            "end" =>
                "sessions end takes one key or cookie, or a text after --attribute, --user, --starting-with or --containing, "
                    + "each in quotes. See 'holdfast sessions end --help'.",
            _ => null,
        };

    public static async Task<string> ReadKeyAsync(CommandRun run)
    {
        var line = await run.Terminal.ReadSecretAsync("Key or cookie (not shown): ", WhyRequest.MaxLength + 1, run.Cancellation);
        return line.TrimStart('\uFEFF');
    }

    private static async Task CountAsync(CommandRun run)
    {
        var sessions = await run.AskAsync(AdminApi.CountSessions);
        run.Show(sessions, LayOut);
        CommandFailedException.ThrowIfAny(sessions.Problem is { } problem ? $"the sessions were not counted: {problem}" : null);
    }

    private static Report LayOut(SessionCount sessions)
    {
        var report = new Report().Line(sessions.Problem is null ? sessions.Summary : null);
        foreach (
            var (database, count, bytes, isEstimate) in sessions.Databases is null or [{ Database: 0 }] ? [] : sessions.Databases
        )
        {
            report.Line($"  database {database}: {SessionCount.Describe(count, bytes, isEstimate)}");
        }

        return report;
    }

    private static async Task WhyAsync(CommandRun run)
    {
        var (user, site, guard) = (run.Get(User), run.Get(Site), run.Get(Guard));
        var key = run.Get(s_key)?.TrimStart('\uFEFF') ?? ((user ?? site ?? guard) is null ? await ReadKeyAsync(run) : null);
        WhyRequest request = new(key, run.Get(KeyPrefix), run.Get(Database))
        {
            User = user,
            Site = site,
            Guard = guard,
        };
        CommandFailedException.ThrowIfAny(request.FindMistake());
        run.Show(await run.AskAsync(AdminApi.Why, request), LayOut);
    }

    private static Report LayOut(SessionStory story)
    {
        var first = new Report().Field(story.State.ToUpperInvariant(), story.Summary, Tone.Title, story.State.Length + 2);
        return story.Notes.Aggregate(first, (report, note) => report.Line(note));
    }

    private static async Task ExpireUnlistedAsync(CommandRun run)
    {
        await run.ConfirmAsync("no key was changed", async () =>
            $"This gives a TTL to {await SendAsync(preview: true)}, whether they are sessions or not. A read does not remove it."
        );
        run.IfInterrupted("stopped waiting. If the change has begun, the server goes on, and logs its end.");
        run.Print($"gave a TTL to {await SendAsync(preview: false)}");

        async Task<string> SendAsync(bool preview) =>
            ListingFindings.Keys(
                (await run.AskAsync(AdminApi.ExpireUnlisted, new(run.Get(s_ttl), run.Get(Database), preview))).Keys
            );
    }

    private static async Task DropLockedAsync(CommandRun run)
    {
        await run.ConfirmAsync("no key was deleted", async () =>
            $"This deletes {await SendAsync(preview: true)}, such as key rings and users' lists of sessions."
        );
        run.Print($"deleted {await SendAsync(preview: false)}");

        async Task<string> SendAsync(bool preview) =>
            ListingFindings.Keys((await run.AskAsync(AdminApi.DropLocked, new(preview))).Keys);
    }

    private static async Task EraseAsync(CommandRun run)
    {
        EndRequest request = new(Key: null, run.Get(KeyPrefix), Prefix: null, Containing: null, run.Get(Database), Ends: false)
        {
            User = run.Get(User),
            Site = run.Get(Site),
            Guard = run.Get(Guard),
            Erases = true,
        };
        CommandFailedException.ThrowIfAny(request.FindMistake());
        await run.ConfirmAsync("nothing was erased", async () =>
            $"This ends {EndCommand.Describe(await run.AskAsync(AdminApi.End, request))}, and erases the user's history. It cannot be undone."
        );
        var erased = await run.AskAsync(AdminApi.End, request with { Ends = true });
        run.PrintDone("erased", $"the user, and ended {EndCommand.Describe(erased)}");
        run.Print(
            erased.Application is null
                ? "A marker without the user's id stays, and keeps old cookies from logging in again."
                : "The tombstones of these sessions stay for up to an hour. They have neither the user's id nor a value."
        );
        run.Print("Earlier backups still have the user's sessions, with their times and labels, until you delete those backups.");
        CommandFailedException.ThrowIfAny(erased.Gap);
    }

    private static async Task EndAllAsync(CommandRun run)
    {
        EndAllRequest request = new(run.Get(Database));
        await run.ConfirmAsync("no session was ended", async () =>
        {
            // The question names the server, because a machine can have several.
            var status = await run.AskAsync(AdminApi.Status);
            var contents = status.Sessions is { Problem: null } sessions ? $" It has {sessions.Summary}." : "";
            return $"This ends {request.Describe()} in the storage of {status.Instance.Address}.{contents}\n"
                + "Their users are logged out, and this cannot be undone.";
        });
        run.IfInterrupted("stopped waiting, but the server goes on. Its log says how it ended.");
        await run.AskAsync(AdminApi.EndAll, request);
        run.PrintDone("ended", request.Describe());
    }

    private static int? ParseDatabase(ArgumentResult result)
    {
        var isNumber = int.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (!isNumber || number >= Databases.MaxCount)
        {
            result.AddError($"--database needs a number from 0 to {Databases.MaxCount - 1}");
        }

        return number;
    }

    private static int ParseSeconds(ArgumentResult result)
    {
        var longest = TimeSpan.FromSeconds(SessionTtl.MaxSeconds);
        if (!SettingFormat.TryParseDuration(result.Tokens[0].Value, TimeSpan.FromSeconds(1), longest, out var ttl))
        {
            result.AddError($"the TTL needs a time with its unit from 1s to {longest.Days}d, such as 12h or 30d");
        }

        return (int)ttl.TotalSeconds;
    }
}
