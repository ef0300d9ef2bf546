using System.Collections.Frozen;
using System.Text;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>All commands. Each family has its rows beside its methods.</summary>
public static class CommandTable
{
    private const int LongestName = 32;

    public static IReadOnlyList<(string Name, Command[] Rows)> Families { get; } =
    [
        ("strings", StringCommands.Rows),
        ("counters", CounterCommands.Rows),
        ("keys", KeyCommands.Rows),
        ("expiry", LifeCommands.Rows),
        ("hashes", HashCommands.Rows),
        ("sets", SetCommands.Rows),
        ("lists", ListCommands.Rows),
        ("sorted sets", [.. SortedSetCommands.Rows, .. SortedSetRangeCommands.Rows, .. SortedSetAlgebraCommands.Rows]),
        ("databases", DatabaseCommands.Rows),
        ("users", UserCommands.Rows),
        ("transactions", TransactionCommands.Rows),
        ("scripts", ScriptCommands.Rows),
        ("publish and subscribe", MessageCommands.Rows),
        ("connection", ConnectionCommands.Rows),
        ("server", [.. ServerCommands.Rows, .. MemoryCommands.Rows, .. BackupCommands.Rows, .. ReplicaCommands.Rows]),
        ("moves", ExportCommands.Rows),
        ("the proxy", ProxyCommands.Rows),
    ];

    public static IReadOnlyList<Command> All { get; } =
    [.. Families.SelectMany(family => family.Rows).Select((command, index) => command with { Index = index })];

    private static readonly FrozenDictionary<string, Command>.AlternateLookup<ReadOnlySpan<char>> s_byName =
        All.ToFrozenDictionary(command => command.Name, StringComparer.OrdinalIgnoreCase)
            .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns null if no command has this name, in any case.</summary>
    public static Command? Find(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[LongestName];
        return Encoding.ASCII.TryGetChars(name, text, out var length) && s_byName.TryGetValue(text[..length], out var command)
            ? command
            : null;
    }
}
