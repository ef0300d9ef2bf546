using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Storage;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions expire-unlisted</c>: lets the keys expire that no client can find any more.</summary>
internal static class ExpireUnlistedCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<int> ttl = new("TTL") { Description = "A time with its unit, such as 30d.", CustomParser = ParseSeconds };
        Option<bool> yes = new("--yes") { Description = "Does not ask for confirmation. Scripts need this." };
        var database = SessionsCommand.DatabaseOption();
        Command command = new("expire-unlisted", "Sets a TTL on permanent keys that SCAN misses because they predate listing.")
        {
            ttl,
            yes,
            database,
        };
        return AdminListener.Attach(terminal, command, changes: true, async (listener, parsed, cancellation) =>
        {
            ExpireUnlistedRequest request = new(parsed.GetValue(ttl), parsed.GetValue(database));
            try
            {
                return await RunAsync(terminal, listener, request, parsed.GetValue(yes), cancellation);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return terminal.Fail(
                    "stopped waiting. If the change has begun, the server goes on, and logs its end.",
                    ExitCode.Failure
                );
            }
        });
    }

    private static async Task<int> RunAsync(
        Terminal terminal,
        AdminListener listener,
        ExpireUnlistedRequest request,
        bool isConfirmed,
        CancellationToken cancellation
    )
    {
        if (!isConfirmed)
        {
            var effect =
                $"This gives a TTL to {await SendAsync(request with { Preview = true })}, whether they are sessions or not. A read does not remove it.";
            if (!terminal.CanAsk || !await terminal.ConfirmAsync(effect, cancellation))
            {
                return terminal.Fail(
                    terminal.CanAsk ? "no key was changed." : $"no key was changed: add --yes. {effect}",
                    ExitCode.Failure
                );
            }
        }

        terminal.Output.WriteLine($"gave a TTL to {await SendAsync(request)}");
        return ExitCode.Success;

        async Task<string> SendAsync(ExpireUnlistedRequest sent)
        {
            var answer = await AdminClient.PostAsync(
                listener,
                ExpireUnlistedEndpoint.Path,
                sent,
                AdminJson.Default.ExpireUnlistedRequest,
                AdminJson.Default.ExpireUnlistedAnswer,
                cancellation,
                Timeout.InfiniteTimeSpan
            );
            return ListingFindings.Keys(answer.Keys);
        }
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
