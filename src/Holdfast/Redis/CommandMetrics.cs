using System.Diagnostics.Metrics;
using Holdfast.Operations;
using Holdfast.Redis.Commands;
using Holdfast.Sessions.Counting;
using Holdfast.Telemetry;

namespace Holdfast.Redis;

/// <summary>Counts commands by name and result. Names come from the table, so a client cannot add series.</summary>
internal sealed class CommandMetrics
{
    public const string UnknownName = "_OTHER";

    private static readonly string[] s_names = [.. CommandTable.All.Select(command => command.Name), UnknownName];
    private static readonly string[] s_results = ["ok", "refused", "failed"];

    private readonly StripedCounters _counts = new(s_names.Length * s_results.Length);

    public CommandMetrics(IMeterFactory meters) =>
        meters
            .Create(RequestMetrics.MeterName)
            .CreateObservableCounter(
                "holdfast_redis_commands_total",
                Observe,
                null,
                "Redis commands by name and result: ok, refused for what the client sent, or failed in Holdfast or its storage."
            );

    /// <summary>Whether the cause lies in Holdfast or its storage.</summary>
    public static bool IsFailure(Outcome outcome) =>
        outcome is Outcome.Busy or Outcome.Unavailable or Outcome.OutOfSpace or Outcome.Fault;

    /// <param name="command">Null for one that the table does not have.</param>
    public void Count(Command? command, Outcome outcome)
    {
        var result = outcome switch
        {
            Outcome.Done or Outcome.Missing or Outcome.Exists => 0,
            _ when IsFailure(outcome) => 2,
            _ => 1,
        };
        _counts.Add(((command?.Index ?? s_names.Length - 1) * s_results.Length) + result, 1);
    }

    /// <summary>A command has series from its first use on, and unknown commands from the start.</summary>
    private IEnumerable<Measurement<long>> Observe()
    {
        for (var name = 0; name < s_names.Length; name++)
        {
            long[] counts = [.. s_results.Select((_, result) => _counts.Read((name * s_results.Length) + result))];
            for (var result = 0; result < counts.Length && (counts.Sum() > 0 || s_names[name] == UnknownName); result++)
            {
                yield return new Measurement<long>(
                    counts[result],
                    new("command", s_names[name]),
                    new("result", s_results[result])
                );
            }
        }
    }
}
