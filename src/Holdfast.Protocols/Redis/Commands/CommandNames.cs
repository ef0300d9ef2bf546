using System.Text;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The names that <c>rename-command</c> has changed. They are resolved once, where a client or a script sends a command.</summary>
/// <param name="renamed">As <see cref="Options.RedisOptions.RenamedCommands"/>. A new name is a secret, so no message has one.</param>
public sealed class CommandNames(IReadOnlyDictionary<string, string> renamed)
{
    private readonly Dictionary<string, string> _ownByNew = renamed
        .Where(one => one.Value != "")
        .DistinctBy(one => one.Value, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(one => one.Value, one => one.Key, StringComparer.OrdinalIgnoreCase);

    private readonly int _longest = renamed.Values.Select(Encoding.UTF8.GetByteCount).DefaultIfEmpty().Max();

    /// <summary>The error starts as that of Redis. Libraries try commands without keys, such as CONFIG, and work without them.</summary>
    public static CommandException ErrorFor(Command hidden) =>
        new(
            $"ERR unknown command '{hidden.Name}': rename-command has renamed it, or turned it off",
            refusal: hidden.Operation == Operation.None
                ? null
                : new(
                    RefusalKind.Right,
                    $"rename-command has renamed {hidden.Name}, or turned it off",
                    "If the application needs it, remove that line."
                )
        );

    /// <summary>Returns the command under its own name, and whether the sender has used a name that no longer exists.</summary>
    /// <param name="isFromProxy">A proxy repeats what a client has told its connection, but it knows only the usual names.</param>
    public (Arguments Command, bool IsHidden) Resolve(Arguments sent, bool isFromProxy)
    {
        if (renamed.Count == 0)
        {
            return (sent, false);
        }

        var isNew = _ownByNew.TryGetValue(sent[0].Length <= _longest ? Encoding.UTF8.GetString(sent[0].Span) : "", out var own);
        return
            isNew
            && CommandTable.Find(Encoding.UTF8.GetBytes(own!)) is { } command
            && !(isFromProxy && ChangesConnection(command))
            ? (new([Encoding.UTF8.GetBytes(command.Name), .. sent.From(1)]), false)
            : (
                sent,
                CommandTable.Find(sent[0].Span) is { } usual
                    && renamed.ContainsKey(ExportCommands.Include(usual) ? "SCAN" : usual.Name)
            );
    }

    private static bool ChangesConnection(Command command) =>
        Handshake.MayBeChangedBy(command.Name)
        || command.Has(Traits.NeverQueued | Traits.Subscribes)
        || command.Name == "UNWATCH";
}
