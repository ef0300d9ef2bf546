using System.Diagnostics.Metrics;
using Holdfast.Operations;
using Holdfast.Storage.Counting;
using Holdfast.Telemetry;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Counts commands by name and result. Names come from the table, so a client cannot add series.</summary>
public sealed class CommandMetrics
{
    public const string UnknownName = "_OTHER";

    private static readonly string[] s_names = [.. CommandTable.All.Select(command => command.Name), UnknownName];
    private static readonly string[] s_results = ["ok", "refused", "failed"];

    private readonly StripedCounters _counts = new(s_names.Length * s_results.Length);
    private readonly StripedCounters _ticks = new(s_names.Length);
    private readonly StripedCounters _lookups = new(2);

    public CommandMetrics(IMeterFactory meters) =>
        meters
            .Create(RequestMetrics.MeterName)
            .CreateObservableCounter(
                "holdfast_redis_commands_total",
                Observe,
                null,
                "Redis commands by name and result: ok, refused (the client's fault), or failed (in Holdfast or its storage)."
            );

    /// <summary>The keys that reading commands have found.</summary>
    public long Hits => _lookups.Read(1);

    public long Misses => _lookups.Read(0);

    /// <summary>Whether the cause lies in Holdfast or its storage.</summary>
    public static bool IsFailure(Outcome outcome) =>
        outcome is Outcome.Busy or Outcome.Unavailable or Outcome.OutOfSpace or Outcome.Damaged or Outcome.Fault;

    /// <param name="command">Null for one that the table does not have.</param>
    public void Count(Command? command, Outcome outcome, TimeSpan duration)
    {
        var result = outcome switch
        {
            Outcome.Done or Outcome.Missing or Outcome.Exists => 0,
            _ when IsFailure(outcome) => 2,
            _ => 1,
        };
        var name = command?.Index ?? s_names.Length - 1;
        _counts.Add((name * s_results.Length) + result, 1);
        _ticks.Add(name, duration.Ticks);
    }

    /// <summary>Counts the keys that a finished command has looked up. As in Redis, a command that writes has neither hits nor misses.</summary>
    public void CountLookups(in CommandEffect effect, Operation operation)
    {
        if ((effect.Done & Operation.Read) != 0 && ((operation | effect.Done) & (Operation.Write | Operation.Delete)) == 0)
        {
            _lookups.Add(1, effect.Hits);
            _lookups.Add(0, effect.Misses);
        }
    }

    /// <summary>How often a command was answered, also with an error.</summary>
    public long ReadCalls(Command command) =>
        Enumerable.Range(command.Index * s_results.Length, s_results.Length).Sum(_counts.Read);

    /// <summary>How often a command was answered with an error.</summary>
    public long ReadErrors(Command command) =>
        Enumerable.Range((command.Index * s_results.Length) + 1, s_results.Length - 1).Sum(_counts.Read);

    /// <summary>The time of all calls of a command, with their waits for the storage.</summary>
    public TimeSpan ReadTime(Command command) => TimeSpan.FromTicks(_ticks.Read(command.Index));

    public List<CommandCount> ReadCounts() =>
        [
            .. from name in s_names.Index()
            from result in s_results.Index()
            let count = _counts.Read((name.Index * s_results.Length) + result.Index)
            where count > 0
            select new CommandCount(name.Item, result.Item, count),
        ];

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
