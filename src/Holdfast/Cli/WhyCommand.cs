using System.CommandLine;
using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions why</c>: what became of one session.</summary>
internal static class WhyCommand
{
    public const string Name = "why";

    /// <summary>Stands for the errors of the parser, which would quote the key.</summary>
    public const string Usage =
        "sessions why takes one key or cookie, in quotes or on standard input, and a number after --database. "
        + "See 'holdfast sessions why --help'.";

    public const string KeyPrefixDescription = "If KEY is a cookie: your application's key prefix, unless it uses the default.";

    public static async Task<string> ReadKeyAsync(Terminal terminal, CancellationToken cancellation) =>
        (await terminal.ReadSecretAsync("Key or cookie (not shown): ", WhyRequest.MaxLength + 1, cancellation)).TrimStart(
            '\uFEFF'
        );

    public static Command Create(Terminal terminal)
    {
        Argument<string?> key = new("KEY")
        {
            Description =
                "A key, a cookie, or a whole Cookie header. Leave it out to read standard input, which keeps it "
                + "out of the shell's history.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> prefix = new("--key-prefix") { Description = KeyPrefixDescription, HelpName = "TEXT" };
        Option<bool> json = new("--json") { Description = "Prints the answer as JSON." };
        UserOptions user = new();
        var database = SessionsCommand.DatabaseOption();
        Command why = new(Name, "Says whether a session is live, or when and how it has ended.")
        {
            key,
            prefix,
            user.User,
            user.Site,
            database,
            json,
        };
        return AdminListener.Attach(terminal, why, changes: true, async (listener, parsed, cancellation) =>
        {
            var (id, site) = (parsed.GetValue(user.User), parsed.GetValue(user.Site));
            var text = parsed.GetValue(key) ?? ((id ?? site) is null ? await ReadKeyAsync(terminal, cancellation) : null);
            WhyRequest request = new(text?.TrimStart('\uFEFF'), parsed.GetValue(prefix), parsed.GetValue(database))
            {
                User = id,
                Site = site,
            };
            if (request.FindMistake() is { } mistake)
            {
                return terminal.Fail(mistake, ExitCode.Failure);
            }

            var type = AdminJson.Default.SessionStory;
            var story = await AdminClient.PostAsync(
                listener,
                WhyEndpoint.Path,
                request,
                AdminJson.Default.WhyRequest,
                type,
                cancellation
            );
            if (parsed.GetValue(json))
            {
                terminal.WriteJson(story, type);
            }
            else
            {
                terminal.Output.MarkupInterpolated($"[bold]{story.State.ToUpperInvariant()}[/]  ");
                terminal.Output.WriteLine(string.Join('\n', story.Notes.Prepend(story.Summary)));
            }

            return ExitCode.Success;
        });
    }
}
