using Holdfast.Configuration;

namespace Holdfast.Cli;

/// <summary>Explains a command line that was written for <c>redis-server</c>. The parser's own errors would repeat its password.</summary>
internal static class RedisServerArguments
{
    /// <summary>Returns no line if nothing in it looks like <c>redis-server</c>.</summary>
    /// <param name="arguments">A command line that the parser has refused.</param>
    /// <param name="unmatched">Those for which the parser had no place.</param>
    public static List<string> Explain(IReadOnlyList<string> arguments, IReadOnlyList<string> unmatched)
    {
        var flags = (
            from argument in arguments
            where argument.StartsWith("--", StringComparison.Ordinal)
            let name = argument[2..].Split('=', ' ')[0]
            where RedisDirectives.AdviceFor(name) is not null
            select name
        )
            .Distinct()
            .ToList();
        var hasFile = unmatched.Any(argument => argument.EndsWith(".conf", StringComparison.Ordinal));
        var hasProgram = unmatched
            .SelectMany(argument => argument.Split()) // the script of a shell is one argument
            .Any(word => Path.GetFileName(word) is "redis-server" or "valkey-server" or "--requirepass");

        // Holdfast has --port too, for HTTP.
        if (flags is [] or ["port"] && !hasFile && !hasProgram)
        {
            return [];
        }

        List<string> lines =
        [
            "this command line is for redis-server. Put its arguments after 'holdfast serve --redis-server', or use Holdfast's own settings.",
        ];
        lines.AddRange(flags.Select(name => $"  --{name}: {RedisDirectives.AdviceFor(name)}"));
        if (hasFile)
        {
            lines.Add(
                "  a redis.conf: give --config a YAML file; 'holdfast config check redis.conf' names the setting for each line"
            );
        }

        return lines;
    }
}
