using System.CommandLine;
using Holdfast.Configuration;
using Holdfast.Hosting;

namespace Holdfast.Cli;

/// <summary><c>--redis-server ARGUMENT…</c>: the rest of the command line is written for <c>redis-server</c>.</summary>
internal static class RedisServerOption
{
    private const char Shield = '+';

#pragma warning disable RS0030 // The command line may use the console.
    /// <summary>A reload needs the same text again.</summary>
    private static readonly Lazy<string> s_input = new(() => RedisFile.Read(Console.OpenStandardInput()));
#pragma warning restore RS0030

    public static Option<string[]> Option { get; } =
        new("--redis-server")
        {
            Description = "Reads the further arguments as redis-server does: a redis.conf, and flags. Serves only Redis clients.",
            HelpName = "ARGUMENTS",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true,
        };

    /// <summary>Keeps the parser from taking Redis's <c>--port</c> for its own, or a password with <c>@</c> for a file.</summary>
    public static string[] ShieldRest(string[] arguments) =>
        Array.IndexOf(arguments, Option.Name) + 1 is > 0 and var rest
            ? [.. arguments[..rest], .. arguments[rest..].Select(argument => Shield + argument)]
            : arguments;

    /// <summary>Returns null without the option.</summary>
    public static RedisTranslation? Translate(ParseResult parsed, bool isContainer) =>
        parsed.GetResult(Option) is { } given
            ? new(
                new(
                    [.. given.Tokens.Select(token => token.Value is [Shield, .. var argument] ? argument : token.Value)],
                    s_input
                ),
                isContainer,
                hasServiceManager: ServiceManager.Find() is not null
            )
            {
                // A service with its own working_dir has its volume there. In /data, its sessions would end with the container.
                WorkingFolder = isContainer && Environment.CurrentDirectory is not ("/" or "/data") and var own ? own : null,
            }
            : null;
}
