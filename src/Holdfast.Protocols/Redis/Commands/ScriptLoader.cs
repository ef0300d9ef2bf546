using System.Text;
using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Scripting;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Finds the script for a text in the cache, or compiles it.</summary>
internal static class ScriptLoader
{
    private static readonly Refusal s_cacheIsFull = new(
        RefusalKind.Limit,
        "the cache of scripts is full, so the oldest left it and their EVALSHA answers NOSCRIPT",
        "Have the application pass values as arguments, and not in the text of its scripts."
    )
    {
        IsOnlyWarning = true,
    };

    public static async ValueTask<Script> LoadAsync(Call call, ReadOnlyMemory<byte> text)
    {
        var digest = text.Length <= ScriptLimits.SourceBytes ? ScriptDigest.Of(text.Span) : throw ScriptLimits.TooLong();
        if (call.Server.Scripts.Find(digest) is { } known)
        {
            return known;
        }

        var script = await call.Server.ScriptThreads.RunAsync(meter =>
            Compile(digest, Encoding.Latin1.GetString(text.Span), meter)
        );
        call.Report(call.Server.Scripts.Add(script) ? s_cacheIsFull : null);
        return script;
    }

    private static Script Compile(string digest, string source, ScriptMeter meter)
    {
        var start = source.StartsWith("#!", StringComparison.Ordinal) ? source.IndexOf('\n') : 0;
        bool? isReadOnly = start switch
        {
            < 0 => throw new CommandException("ERR Invalid script shebang"),
            0 => null,
            _ => FlagsOf(source[..start]).Contains("no-writes"),
        };
        try
        {
            return new(digest, ScriptCompiler.Compile(source[start..], "@user_script", meter), source.Length, isReadOnly)
            {
                Release = LockRelease.Recognize(source[start..]),
            };
        }
        catch (ScriptError error)
        {
            throw new CommandException($"ERR Error compiling script (new function): {error.Value.ToText()}");
        }
    }

    /// <summary>Reads a first line such as <c>#!lua flags=no-writes</c>. The other flags concern replicas, clusters and eviction.</summary>
    private static List<string> FlagsOf(string line)
    {
        var words = line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);
        if (words[0] != "#!lua")
        {
            throw new CommandException($"ERR Unexpected engine in script shebang: {words[0]}");
        }

        List<string> flags = [];
        foreach (var word in words[1..])
        {
            flags.AddRange(
                word.StartsWith("flags=", StringComparison.Ordinal)
                    ? word["flags=".Length..].Split(',', StringSplitOptions.RemoveEmptyEntries)
                    : throw new CommandException($"ERR Unknown lua shebang option: {word}")
            );
        }

        var unknown = flags.Find(flag =>
            flag is not ("no-writes" or "allow-oom" or "allow-stale" or "no-cluster" or "allow-cross-slot-keys")
        );
        return unknown is null ? flags : throw new CommandException($"ERR Unexpected flag in script shebang: {unknown}");
    }
}
