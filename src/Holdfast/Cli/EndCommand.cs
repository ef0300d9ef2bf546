using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Admin;
using Holdfast.Frameworks;
using static Holdfast.Cli.SessionsCommands;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions end</c>: ends one session, or all that a search finds.</summary>
internal static partial class EndCommand
{
    public const int MaxPasses = 4;

    /// <summary>A search for a text or an attribute looks for the sessions of one user, who seldom has more devices than this.</summary>
    private const int MaxSessionsOfOneUser = 10;

    /// <summary>A script can have a terminal that nobody watches, as with <c>ssh -t</c>. It must not hang for ever.</summary>
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromMinutes(2);

    private static readonly Argument<string?> s_key = Optional(
        "KEY",
        "A key, or one cookie. Without a key or a search, the command reads standard input."
    );
    private static readonly Option<string?> s_attribute = Valued(
        "--attribute",
        "NAME=VALUE",
        "Searches for sessions with this value in the field NAME. user=17 finds the user with the id 17. Needs listing."
    );
    private static readonly Option<string?> s_prefix = Valued(
        "--starting-with",
        "TEXT",
        "Searches for all keys that begin with this. Needs listing."
    );
    private static readonly Option<string?> s_containing = Valued(
        "--containing",
        "TEXT",
        @"Searches for all strings and hashes that contain this. Write a byte as \xHH. Needs listing."
    );
    private static readonly Option<string?> s_before = Valued(
        "--before",
        "TIME",
        "All sessions except those whose user has logged in since this time, such as 2027-01-08T14:30Z, or now."
    );
    private static readonly Option<bool> s_ends = Flag(
        "--yes",
        "Ends the sessions, instead of only counting them. If they are many, a terminal still asks you to confirm."
    );

    public static CommandRow Row =>
        new(
            "end",
            "Ends one session, a user's sessions, all older sessions, or all that match a search.",
            Reach.Socket,
            [s_key, KeyPrefix, s_attribute, s_prefix, s_containing, User, Guard, Site, s_before, Database, s_ends],
            EndAsync
        );

    /// <summary>The number of the sessions, and for a user of the index the application.</summary>
    public static string Describe(EndStep total) =>
        Sessions(total.Matched) + (total.Application is null ? "" : $" under the {total.Application}");

    /// <summary>Repeats a search until it finds no session. One pass can miss a session that gets a new id meanwhile.</summary>
    /// <returns>The result of all passes, and whether the last one still found sessions.</returns>
    /// <param name="search">Runs one pass, whose number it gets, from 1.</param>
    internal static async Task<(EndStep Total, bool MayHaveMissed)> RepeatAsync(
        EndRequest request,
        Func<int, Task<EndStep>> search
    )
    {
        var total = await search(1);

        // A search by prefix alone would go on ending the new logins of everybody.
        var mayHaveMissed = request is { Ends: true, ReadsValues: true } && total.Matched > 0;
        for (var pass = 2; mayHaveMissed && pass <= MaxPasses; pass++)
        {
            var next = await search(pass);
            mayHaveMissed = next.Matched > 0;
            total = total with
            {
                Matched = total.Matched + next.Matched,
                Unlisted = Math.Max(total.Unlisted, next.Unlisted),
                Unreadable = Math.Max(total.Unreadable, next.Unreadable),
                Unjudged = Math.Max(total.Unjudged, next.Unjudged),
                StopsSaves = total.StopsSaves && next.StopsSaves,
            };
        }

        return (total, mayHaveMissed);
    }

    private static async Task EndAsync(CommandRun run)
    {
        run.IfInterrupted("stopped, so matching sessions may be left.");
        var text = run.Get(s_containing) is { } written ? Unescape(written) : null;
        EndRequest request = new(run.Get(s_key), run.Get(KeyPrefix), run.Get(s_prefix), text, run.Get(Database), run.Get(s_ends))
        {
            Attribute = run.Get(s_attribute),
            User = run.Get(User),
            Site = run.Get(Site),
            Guard = run.Get(Guard),
            Before = run.Get(s_before) is { } time ? ParseTime(time) : null,
        };
        if (request is { IsSearch: false, Key: null, User: null, Site: null, Guard: null, Before: null })
        {
            request = request with { Key = await ReadKeyAsync(run) };
        }

        CommandFailedException.ThrowIfAny(request.FindMistake());
        if (request is { Ends: true } and ({ IsSearch: true } or { Before: not null }) && run.Terminal.CanAsk)
        {
            await ConfirmManyAsync(run, request, await SearchAsync(run, request with { Ends = false }));
        }

        var (total, mayHaveMissed) = await RepeatAsync(request, pass =>
        {
            if (pass > 1)
            {
                run.Remark("searching again, in case a session has got a new id meanwhile");
            }

            return SearchAsync(run, request);
        });
        Conclude(run, request, total, mayHaveMissed);
    }

    /// <summary>Lets the operator confirm the number before a search ends many sessions.</summary>
    /// <param name="found">The result of the same search, which has only counted.</param>
    private static async Task ConfirmManyAsync(CommandRun run, EndRequest request, EndStep found)
    {
        const string NothingEnded = "no session was ended.";
        if (found.Matched <= (request.ReadsValues ? MaxSessionsOfOneUser : 1))
        {
            return;
        }

        var advice =
            request.ReadsValues || !request.IsSearch ? "" : "To end only the session of one cookie, use --key-prefix instead.\n";
        var question =
            $"This ends {found.Matched:N0} sessions{(request.IsSearch ? $" among {ListingFindings.Keys(found.Searched)}" : "")}.\n{advice}"
            + "Their users are logged out, and this cannot be undone.";
        try
        {
            var answer = run.Terminal.ConfirmAsync(question, run.Cancellation);
            var isConfirmed = await answer.WaitAsync(s_answerTimeout, TimeProvider.System, run.Cancellation);
            CommandFailedException.ThrowIfAny(isConfirmed ? null : NothingEnded);
        }
        catch (Exception unanswered) when (unanswered is OperationCanceledException or TimeoutException)
        {
            run.Remark("");
            var late =
                $" No answer came for {s_answerTimeout.TotalMinutes} minutes. In a script, add </dev/null to skip the question.";
            throw new CommandFailedException(NothingEnded + (unanswered is TimeoutException ? late : ""));
        }
    }

    /// <summary>Runs one pass. The server answers after each step of it.</summary>
    private static async Task<EndStep> SearchAsync(CommandRun run, EndRequest request)
    {
        var total = await run.AskAsync(AdminApi.End, request);
        while (total.Next is { } next)
        {
            run.Remark($"so far: {Describe(request, total)}");
            total = total.Add(await run.AskAsync(AdminApi.End, request with { From = next }));
        }

        return total;
    }

    /// <summary>A script must not take a miss or an incomplete search for a logout.</summary>
    private static void Conclude(CommandRun run, EndRequest request, EndStep total, bool mayHaveMissed)
    {
        run.Print(Describe(request, total) + (request.Ends || total.Matched == 0 ? "" : ". Nothing was ended: add --yes"));
        if (!total.StopsSaves)
        {
            run.Warn(
                "on this storage, a page that is under way can save such a key again. Add their prefix to sessions.final_logout_prefixes."
            );
        }

        string?[] gaps =
        [
            total.Gap,
            mayHaveMissed
                ? $"each of {MaxPasses} searches has found more sessions. Stop the user from logging in, and run the command again."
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
            total.Matched > 0 || request.Before is not null || total.Gap is not null ? null
            : total.Application is not null
                ? "this user has no live session. 'holdfast sessions why' shows those that have ended."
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
        CommandFailedException.ThrowIfAny(string.Join('\n', gaps.OfType<string>()) is [_, ..] problems ? problems : null);
    }

    private static string Describe(EndRequest request, EndStep total) =>
        $"{(request.Ends ? "ended" : "found")} {Describe(total)}"
        + (request.IsSearch ? $" among {ListingFindings.Keys(total.Searched)}" : "")
        + (request.Attribute is null ? "" : $", {total.Examined:N0} of them with the form of a session");

    /// <summary>A time without a zone would be a guess, and a wrong one leaves the leaked sessions of some hours alive.</summary>
    private static DateTimeOffset ParseTime(string text)
    {
        string[] formats =
        [
            .. from day in (string[])["yyyy-MM-dd'T'", "yyyy-MM-dd "]
            from time in (string[])["HH:mm", "HH:mm:ss.FFFFFFF"]
            from zone in (string[])["'Z'", "zzz"]
            select day + time + zone,
        ];
        return text == "now" ? TimeProvider.System.GetUtcNow()
            : DateTimeOffset.TryParseExact(
                text,
                formats,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var parsed
            )
                ? parsed
            : throw new CommandFailedException(
                "--before needs 'now', or a time with its zone, such as 2027-01-08T14:30Z or 2027-01-08T15:30+01:00."
            );
    }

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
