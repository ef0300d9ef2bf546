using System.Collections.Frozen;
using Holdfast.Move.Old;

namespace Holdfast.Move;

/// <summary>Notices programs that write to the old store past Holdfast, before the cutover. Thread-safe.</summary>
/// <remarks>
/// All instances write to the old store at that time too, so its count of changes proves nothing. But their scripts use only a few commands,
/// and follow each SET with PEXPIREAT or PERSIST. So the statistics of commands reveal the clients of every framework. They need no further
/// right, and also count the connections that last for only one page.
/// </remarks>
internal sealed class DirectWriters(OldStore old, TimeProvider time)
{
    /// <summary>The old store must have had no direct write for this time before the cutover.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Writes that no script of a move in sends.</summary>
    private static readonly FrozenSet<string> s_neverOwn =
    [
        .. "SETEX PSETEX SETNX GETSET GETEX GETDEL MSET MSETNX APPEND SETRANGE INCR INCRBY DECR DECRBY".Split(' '),
        .. "EXPIRE PEXPIRE EXPIREAT HMSET HSETNX HINCRBY".Split(' '),
    ];

    private readonly Lock _lock = new();
    private Dictionary<string, long>? _calls;
    private long _started;
    private long _noted;
    private (long At, string Commands)? _lastWrite;

    /// <summary>Returns the commands that other programs have written with between two readings of the statistics.</summary>
    public static List<string> FindCommands(IReadOnlyDictionary<string, long> before, IReadOnlyDictionary<string, long> after)
    {
        // A count that has fallen shows a restart, a failover or CONFIG RESETSTAT. The two readings cannot be compared then.
        if (before.Any(command => after.GetValueOrDefault(command.Key) < command.Value))
        {
            return [];
        }

        var hasDirectSet = Added("SET") > Added("PEXPIREAT") + Added("PERSIST");
        return [.. after.Keys.Where(name => name == "SET" ? hasDirectSet : s_neverOwn.Contains(name) && Added(name) > 0)];

        long Added(string name) => after.GetValueOrDefault(name) - before.GetValueOrDefault(name);
    }

    /// <summary>Reads the statistics. Call this about once a second while the move forwards.</summary>
    public async Task LookAsync()
    {
        // A store without scripts gets plain commands from the instances too.
        if (old.HasOnlyStrings)
        {
            return;
        }

        var number = Interlocked.Increment(ref _started);
        var calls = (await old.ReadInfoAsync("commandstats")).Commands.ToDictionary();
        lock (_lock)
        {
            if (number < _noted)
            {
                return; // a later reading was faster
            }

            if (_calls is not null && FindCommands(_calls, calls) is [_, ..] commands)
            {
                _lastWrite = (time.GetTimestamp(), string.Join(", ", commands.Order(StringComparer.Ordinal)));
            }

            (_calls, _noted) = (calls, number);
        }
    }

    /// <summary>
    /// Waits until the last direct write is long enough ago, and returns null. If another one arrives meanwhile, returns its commands.
    /// </summary>
    public async Task<string?> WaitForQuietAsync(CancellationToken cancellationToken)
    {
        // Just after the start of the instance, there may be no earlier reading to compare with.
        await LookAsync();
        await Task.Delay(s_pause, time, cancellationToken);
        await LookAsync();
        var known = ReadLastWrite();
        while (known is { } write && time.GetElapsedTime(write.At) < s_quiet)
        {
            await Task.Delay(s_pause, time, cancellationToken);
            await LookAsync();
            if (ReadLastWrite() is { } latest && latest != write)
            {
                return latest.Commands;
            }
        }

        return null;
    }

    private (long At, string Commands)? ReadLastWrite()
    {
        lock (_lock)
        {
            return _lastWrite;
        }
    }
}
