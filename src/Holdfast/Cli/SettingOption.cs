using System.CommandLine;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary>An option of the command line that overrides a setting.</summary>
/// <remarks>
/// All commands share these objects. So an option also counts if it stands before a subcommand, as in
/// <c>coordinators --port 9000 drain HOST</c>.
/// </remarks>
/// <param name="Path">The setting.</param>
internal sealed record SettingOption(string Path, Option<string?> Option)
{
    public static SettingOption Port { get; } = new("listen_port", Valued("--port", "PORT", "The server's HTTP port.", "-p"));

    public static SettingOption Listen { get; } =
        new("listen_address", Valued("--listen", "ADDRESS", "The address for HTTP; 0.0.0.0 for all addresses.", "-l"));

    public static SettingOption Data { get; } =
        new("storage.embedded.path", Valued("--data", "FOLDER", "The folder of the embedded store.", "-d"));

    public static SettingOption Postgres { get; } =
        new(
            "postgres.url",
            Valued("--postgres", "URL", "Keeps sessions in PostgreSQL, such as postgres://holdfast@db1,db2/sessions.")
        );

    public static SettingOption Redis { get; } =
        new(
            "redis.listen_port",
            Valued(
                "--redis",
                "[ADDRESS:]PORT|PATH",
                "Serves Redis clients on this port, or on a Unix socket with this path.",
                "-r"
            )
        );

    public static SettingOption From { get; } =
        new(
            "move.from",
            Valued("--from", "URL", "Moves the sessions in from this Redis, Valkey or Holdfast, such as redis://old:6379.")
        );

    public static SettingOption Http { get; } =
        new(
            "http.enabled",
            Valued("--http", "on|off", "With on, HTTP serves sessions beside --redis too. With off, the HTTP port stays closed.")
        );

    public static SettingOption Framework { get; } =
        new(
            "sessions.frameworks",
            new("--framework")
            {
                Description =
                    "Names sessions that Holdfast cannot recognize, such as encrypted ones: express,prefix=shop:,database=1. "
                    + "Repeat it for several.",
                HelpName = "NAME",
                Arity = ArgumentArity.OneOrMore,
                CustomParser = given => string.Join(',', given.Tokens.Select(token => token.Value)),
            }
        );

    public static SettingOption UserAttribute { get; } =
        new(
            "sessions.user_attribute",
            Valued("--user-attribute", "NAME", "The attribute of a session that has the user's id, if your own code stores it.")
        );

    public static SettingOption To { get; } =
        new(
            "proxy.to",
            Valued(
                "--to",
                "HOST:PORT,…",
                "The instances, with their Redis ports. If a host name has several addresses, all are used."
            )
        );

    /// <summary>The options of <c>serve</c>, <c>config check</c> and <c>config show</c>.</summary>
    public static IReadOnlyList<SettingOption> All { get; } =
    [Port, Listen, Data, Postgres, Redis, Framework, UserAttribute, Http, From];

    /// <summary>The settings that a command line gives, as the loader of the configuration takes them.</summary>
    public static IReadOnlyList<(string Option, string Path, string Text)> Read(ParseResult parsed) =>
        [
            .. All.Append(To)
                .Where(one => one.IsGiven(parsed))
                .SelectMany(one => SplitAddress((one.Option.Name, one.Path, parsed.GetValue(one.Option)!))),
        ];

    public bool IsGiven(ParseResult parsed) => parsed.GetValue(Option) is not null;

    /// <summary><c>--redis ADDRESS:PORT</c> gives two settings, and <c>--redis PATH</c> another one.</summary>
    internal static (string Option, string Path, string Text)[] SplitAddress((string Option, string Path, string Text) argument)
    {
        var (option, path, text) = argument;
        if (path == Redis.Path && text.Contains('/') && !text.Contains("://", StringComparison.Ordinal))
        {
            return [(option, "redis.socket", text)];
        }

        var colon = text.LastIndexOf(':');

        // Without brackets, the end of an IPv6 address could be taken for the port.
        var hasAddress =
            path == Redis.Path && colon > 0 && (text[colon - 1] == ']' || text.IndexOf(':', StringComparison.Ordinal) == colon);
        return hasAddress
            ? [(option, "redis.listen_address", text[..colon].Trim('[', ']')), (option, path, text[(colon + 1)..])]
            : [argument];
    }
}
