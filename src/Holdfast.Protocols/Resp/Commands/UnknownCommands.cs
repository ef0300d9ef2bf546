using System.Text;
using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>The commands of Redis that Holdfast does not offer. The log may name only these: any other first word could be a credential.</summary>
public static class UnknownCommands
{
    public const string Elsewhere = "Use Redis for the part of the application that needs this command.";

    public const string Replication = "replication";
    public const string Management = "commands to manage a Redis server";

    private const string Streams = "streams";
    private const string Blocking = "blocking commands";

    public static IReadOnlyList<(string Family, string Names)> NotOffered { get; } =
    [
        (
            "geographic commands",
            "GEOADD GEODIST GEOHASH GEOPOS GEORADIUS GEORADIUS_RO GEORADIUSBYMEMBER GEORADIUSBYMEMBER_RO GEOSEARCH GEOSEARCHSTORE"
        ),
        (Streams, "XACK XADD XAUTOCLAIM XCLAIM XDEL XGROUP XINFO XLEN XPENDING XRANGE XREAD XREADGROUP XREVRANGE XSETID XTRIM"),
        ("bitmaps", "BITCOUNT BITFIELD BITFIELD_RO BITOP BITPOS GETBIT SETBIT"),
        ("HyperLogLogs", "PFADD PFCOUNT PFMERGE"),
        (Blocking, "BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN"),
        (Replication, "FAILOVER PSYNC REPLCONF REPLICAOF SLAVEOF SYNC"),
        ("functions", "FCALL FCALL_RO FUNCTION"),
        (Management, "ACL BGREWRITEAOF DEBUG MONITOR OBJECT SAVE SHUTDOWN"),
        ("other commands", "DUMP LCS LOLWUT MIGRATE MOVE RANDOMKEY RESTORE SORT SORT_RO SWAPDB"),
    ];

    private static readonly Dictionary<string, string> s_families = NotOffered
        .SelectMany(family => family.Names.Split(' ').Select(name => (name, family.Family)))
        .ToDictionary();

    /// <summary>Returns null for a name, in capitals, that is offered or is no command of Redis 7.0.</summary>
    public static string? FamilyOf(string name) => s_families.GetValueOrDefault(name);

    /// <summary>The error starts as that of Redis, because clients look for these words before they fall back.</summary>
    public static CommandException ErrorFor(Arguments arguments)
    {
        var name = arguments.WordAt(0);
        var start = $"ERR unknown command '{Printable(arguments[0].Span)}'";
        if (FamilyOf(name) is null)
        {
            Refusal refusal = new(
                RefusalKind.UnknownCommand,
                "it is no command of Redis 7.0",
                "Check which client this is, and its version."
            );
            return new(
                $"{start}: Holdfast has only the commands for sessions",
                refusal: Probes.Include(arguments) ? null : refusal
            );
        }

        var advice = OperatorAdvice.InsteadOf(name);
        return new(
            advice is null ? $"{start}: Holdfast does not support {name}" : $"{start}: Holdfast has no {name}. {advice}",
            refusal: Probes.Include(arguments)
                ? null
                : new(RefusalKind.UnknownCommand, $"Holdfast does not support {name}", advice ?? Elsewhere)
                {
                    IsOnlyWarning = FamilyOf(name) == Management,
                    Harm = FamilyOf(name) is Streams or Blocking
                        ? "seems to run a job queue here, whose jobs are stored and never run"
                        : null,
                }
        );
    }

    /// <summary>The start of a word of a client, for an error reply.</summary>
    public static string Printable(ReadOnlySpan<byte> word, int longest = 32) =>
        string.Concat(
            Encoding
                .Latin1.GetString(word[..Math.Min(word.Length, longest)])
                .Select(letter => letter is >= ' ' and <= '~' ? letter : '_')
        );
}
