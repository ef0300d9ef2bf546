using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Admin;
using Holdfast.Frameworks;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions end</c>: ends one session, or all that a search finds.</summary>
internal static partial class EndCommand
{
    public const string Name = "end";

    /// <inheritdoc cref="WhyCommand.Usage"/>
    public const string Usage =
        "sessions end takes one key or cookie, or a text after --attribute, --user, --starting-with or --containing, each in quotes. See 'holdfast sessions end --help'.";

    public static Command Create(Terminal terminal)
    {
        Argument<string?> key = new("KEY")
        {
            Description = "A key, or one cookie. Without a key or a search, the command reads standard input.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var keyPrefix = TextOption("--key-prefix", WhyCommand.KeyPrefixDescription);
        var prefix = TextOption("--starting-with", "Searches for all keys that begin with this. Needs listing.");
        var containing = TextOption(
            "--containing",
            @"Searches for all strings and hashes that contain this. Write a byte as \xHH. Needs listing."
        );
        Option<string?> attribute = new("--attribute")
        {
            Description =
                "Searches for sessions with this value in the field NAME. user=17 finds the user with the id 17. Needs listing.",
            HelpName = "NAME=VALUE",
        };
        UserOptions user = new();
        var database = SessionsCommand.DatabaseOption();
        Option<bool> yes = new("--yes")
        {
            Description =
                "Ends the sessions, instead of only counting them. If they are many, a terminal still asks you to confirm.",
        };
        Command end = new(Name, "Ends one session, a user's sessions, or all that match a search.")
        {
            key,
            keyPrefix,
            attribute,
            prefix,
            containing,
            user.User,
            user.Site,
            database,
            yes,
        };
        return AdminListener.Attach(terminal, end, changes: true, async (listener, parsed, cancellation) =>
        {
            var text = parsed.GetValue(containing) is { } written ? Unescape(written) : null;
            EndRequest request = new(
                parsed.GetValue(key),
                parsed.GetValue(keyPrefix),
                parsed.GetValue(prefix),
                text,
                parsed.GetValue(database),
                parsed.GetValue(yes)
            )
            {
                Attribute = parsed.GetValue(attribute),
                User = parsed.GetValue(user.User),
                Site = parsed.GetValue(user.Site),
            };
            try
            {
                if (request is { IsSearch: false, Key: null, User: null, Site: null })
                {
                    request = request with { Key = await WhyCommand.ReadKeyAsync(terminal, cancellation) };
                }

                if (request.FindMistake() is { } mistake)
                {
                    return terminal.Fail(mistake, ExitCode.Failure);
                }

                EndQuestion question = new(terminal, request);
                var found = question.MayBeAsked
                    ? await RunAsync(terminal, listener, request with { Ends = false }, cancellation)
                    : null;
                if (found is not null && await question.FindObjectionAsync(found, cancellation) is { } objection)
                {
                    return terminal.Fail(objection, ExitCode.Failure);
                }

                var (total, mayHaveMissed) = await EndPasses.RunAsync(request, pass =>
                {
                    if (pass > 1)
                    {
                        terminal.Error.WriteLine("searching again, in case a session has got a new id meanwhile");
                    }

                    return RunAsync(terminal, listener, request, cancellation);
                });
                return Report(terminal, request, total, mayHaveMissed);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return terminal.Fail("stopped, so matching sessions may be left.", ExitCode.Failure);
            }
        });

        static Option<string?> TextOption(string name, string description) =>
            new(name) { Description = description, HelpName = "TEXT" };
    }

    private static async Task<EndStep> RunAsync(
        Terminal terminal,
        AdminListener listener,
        EndRequest request,
        CancellationToken cancellation
    )
    {
        var (types, total) = (AdminJson.Default, new EndStep(0, 0, 0, 0, Next: null, StopsSaves: true));
        while (true)
        {
            var step = await AdminClient.PostAsync(
                listener,
                EndEndpoint.Path,
                request with
                {
                    From = total.Next,
                },
                types.EndRequest,
                types.EndStep,
                cancellation,
                Timeout.InfiniteTimeSpan
            );
            total = new(
                total.Searched + step.Searched,
                total.Matched + step.Matched,
                total.Unlisted + step.Unlisted,
                total.Unreadable + step.Unreadable,
                step.Next,
                total.StopsSaves && step.StopsSaves
            )
            {
                Examined = total.Examined + step.Examined,
                Unjudged = total.Unjudged + step.Unjudged,
                FrameworksWithoutKeys = total.FrameworksWithoutKeys is { } earlier
                    ? [.. earlier.Intersect(step.FrameworksWithoutKeys ?? [])]
                    : step.FrameworksWithoutKeys,
            };
            if (total.Next is null)
            {
                return total;
            }

            terminal.Error.WriteLine($"so far: {Describe(request, total)}");
        }
    }

    /// <summary>A script must not take a miss or an incomplete search for a logout.</summary>
    private static int Report(Terminal terminal, EndRequest request, EndStep total, bool mayHaveMissed)
    {
        terminal.Output.WriteLine(
            Describe(request, total) + (request.Ends || total.Matched == 0 ? "" : ". Nothing was ended: add --yes")
        );
        if (!total.StopsSaves)
        {
            terminal.Error.WriteLine(
                "warning: on this storage, a page that is under way can save such a key again. Add their prefix to sessions.final_logout_prefixes."
            );
        }

        string?[] gaps =
        [
            mayHaveMissed
                ? $"each of {EndPasses.MaxPasses} searches has found more sessions. Stop the user from logging in, and run the command again."
                : null,
            total.Unlisted == 0
                ? null
                : $"could not see {ListingFindings.Keys(total.Unlisted)} without a stored name. Each becomes listable at its next use.",
            total.Unreadable == 0
                ? null
                : $"could not read {ListingFindings.Keys(total.Unreadable)}: damaged, or too large for limits.max_buffered_bytes.",
            total.Unjudged == 0
                ? null
                : $"could not judge {Sessions(total.Unjudged)}, which may be this user's. Holdfast cannot read a session that is encrypted, "
                    + "or that has another serializer. For a member of an object, or the login of another guard or scope, give its whole name, "
                    + "as in --attribute user.email=VALUE or --attribute 'login_admin_*=17'. "
                    + "For the logins of Holdfast.AspNetCore, use --user. "
                    + "A session is also left if it has this value in 'user', but the framework's login names somebody else. "
                    + "To find out which application has these sessions, search again with --database or --starting-with.",
            total is { Examined: > 0, FrameworksWithoutKeys: [_, ..] unused }
                ? $"no key fits '{string.Join("' or '", unused)}' of sessions.frameworks. If that application has sessions, "
                    + "they may not have been searched: correct its prefix or database, or search them with --starting-with."
                : null,
            total.Matched > 0 ? null
            : request.Attribute is not null && total is { Searched: > 0, Examined: 0 }
                ? "Holdfast has recognized no key as a session. Add --starting-with and the prefix of your sessions."
            : request.Attribute is not null
                ? "no session has this attribute with this value. Check both. A name within an object is written as in user.id."
            : request.User is not null
                ? "this user has no login. Check the id: it is the claim NameIdentifier, or else sub, or else the name."
            : request.IsSearch
                ? "nothing matches. Check the prefix, the text, and that the application neither encrypts nor compresses its sessions."
            : LoginKeys.FindInCookies(request.Key!) is [_] ? "this login has already ended. 'holdfast sessions why' says when."
            : "no live session has this key. Give only the session's cookie, add --key-prefix, use --user, or see 'holdfast sessions why'.",
        ];
        return string.Join('\n', gaps.OfType<string>()) is [_, ..] problem
            ? terminal.Fail(problem, ExitCode.Failure)
            : ExitCode.Success;
    }

    private static string Describe(EndRequest request, EndStep total) =>
        $"{(request.Ends ? "ended" : "found")} {Sessions(total.Matched)}"
        + (request.IsSearch ? $" among {ListingFindings.Keys(total.Searched)}" : "")
        + (request.Attribute is null ? "" : $", {total.Examined:N0} of them with the form of a session");

    private static string Sessions(long count) => $"{count:N0} {(count == 1 ? "session" : "sessions")}";

    /// <summary>Every second part of the split is a captured pair of digits.</summary>
    private static byte[] Unescape(string text) =>
        [
            .. EscapedByte()
                .Split(text)
                .SelectMany((part, index) => index % 2 == 0 ? Encoding.UTF8.GetBytes(part) : Convert.FromHexString(part)),
        ];

    [GeneratedRegex(@"\\x([0-9a-fA-F]{2})")]
    private static partial Regex EscapedByte();
}
