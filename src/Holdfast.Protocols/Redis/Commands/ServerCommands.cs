using System.Globalization;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands with which tools look at the server.</summary>
/// <remarks>Holdfast answers as a single Redis without modules, whose slow log and latency monitor are turned off.</remarks>
internal static class ServerCommands
{
    private const Traits Admin = Traits.NotInScripts;
    private const string SeeMetrics = "Holdfast's own metrics have the durations of requests.";

    private static readonly Subcommands s_slowLog = new(
        [new("GET", -2, GetSlowLog), new("LEN", 2, _ => Reply.Integer(0)), new("RESET", 2, _ => Reply.Ok)],
        ""
    );

    private static readonly Subcommands s_latency = new(
        [
            new("LATEST", 2, _ => Reply.Array()),
            new("HISTORY", 3, _ => Reply.Array()),
            new("HISTOGRAM", -2, _ => Reply.Map()),
            new("RESET", -2, _ => Reply.Integer(0)),
        ],
        "DOCTOR GRAPH",
        SeeMetrics
    );

    private static readonly Subcommands s_modules = new([new("LIST", 2, _ => Reply.Array())], "LOAD LOADEX UNLOAD");

    public static readonly Command[] Rows =
    [
        new("INFO", -1, Keys.None, Operation.None, ServerInfo.AnswerAsync, Traits.Slow),
        new("COMMAND", -1, Keys.None, Operation.None, CommandDescriptions.AnswerAsync)
        {
            Subcommands = CommandDescriptions.Subcommands,
        },
        new("ROLE", 1, Keys.None, Operation.None, Role, Admin),
        new("TIME", 1, Keys.None, Operation.None, Time),
        new("CONFIG", ConfigCommands.Table, Admin | Traits.Slow),
        new("SLOWLOG", s_slowLog),
        new("LATENCY", s_latency, Admin),
        new("MODULE", s_modules, Admin),
        new("CLUSTER", -2, Keys.None, Operation.None, NoCluster),
        new("READONLY", 1, Keys.None, Operation.None, NoCluster),
        new("READWRITE", 1, Keys.None, Operation.None, NoCluster),
    ];

    private static Reply Role(Call call) => Reply.Array(Reply.String("master"), Reply.Integer(0), Reply.Array());

    private static Reply Time(Call call)
    {
        var ticks = (call.Server.Sessions.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks;
        var (seconds, rest) = long.DivRem(ticks, TimeSpan.TicksPerSecond);
        return Reply.Array(Reply.String(Text(seconds)), Reply.String(Text(rest / TimeSpan.TicksPerMicrosecond)));
    }

    private static Reply GetSlowLog(Call call)
    {
        if (call.Arguments.Count > 3)
        {
            throw Errors.UnknownSubcommandOrArity(call.Command!, call.Arguments);
        }

        if (call.Arguments.Count == 3)
        {
            call.IntegerAt(2, least: -1, "ERR count should be greater than or equal to -1");
        }

        return Reply.Array();
    }

    private static Reply NoCluster(Call call) => throw Topologies.NoCluster(call);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
