using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>A client's command, until it is answered.</summary>
public sealed class RelayedCommand
{
    /// <param name="bytes">The command as it has arrived.</param>
    public RelayedCommand(CommandSpec? command, Arguments arguments, ReadOnlyMemory<byte> bytes = default)
    {
        (Arguments, Bytes) = (arguments, bytes);
        Command = command;
        Name = Command?.Takes(arguments.Count) is true ? Command.Name : "";

        // A later release of the instance may know the command.
        Repeat = Name == "EXEC" ? Repeat.Never : Command?.RepeatOf(arguments) ?? Repeat.Never;
    }

    public Arguments Arguments { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>The timestamp at which it reached the proxy.</summary>
    public long ArrivedAt { get; init; }

    /// <inheritdoc cref="Threading.ArrivalTime.Uncertainty"/>
    public TimeSpan Uncertainty { get; init; }

    /// <summary>The timestamp from which its age counts. A write must not look older than a delete before it on its connection.</summary>
    public long AgeFrom { get; set; }

    /// <summary>For a delete that may have run: the latest arrival that an instance can have computed, which includes the transit.</summary>
    public long DeletedAt { get; set; } = long.MinValue;

    /// <summary>Null if the table has no such command.</summary>
    public CommandSpec? Command { get; }

    /// <summary>In capitals. Empty for an unknown command, and for a wrong number of arguments.</summary>
    public string Name { get; }

    /// <summary>What holds for it outside a transaction. <see cref="RepeatRule"/> also looks at the commands around it.</summary>
    public Repeat Repeat { get; }

    /// <summary>True for a command that only gets a subscriber a new link. The client gets no reply.</summary>
    public bool IsOfProxy { get; init; }

    public bool MayWrite => Repeat != Repeat.Freely;

    /// <summary>A write that cannot be repeated counts too, because it may be a script or a transaction.</summary>
    public bool MayDelete => Repeat == Repeat.Never || (MayWrite && (Operation & (Operation.Delete | Operation.Flush)) != 0);

    /// <summary>Only for a known command with the right number of arguments.</summary>
    public Operation Operation => Command!.OperationOf?.Invoke(Arguments) ?? Command.Operation;

    public bool MayUseKeys => Name.Length > 0 && (MayWrite || Operation != Operation.None || Name is "EVAL_RO" or "EVALSHA_RO");

    public bool MayLogIn => Name is "AUTH" or "HELLO";

    public bool WasSent { get; set; }

    /// <summary>Whether an instance may have run it, and its reply is lost.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>The error that it gets in place of another attempt; null while it may be sent.</summary>
    public string? Error { get; set; }

    /// <summary>The cause of <see cref="Error"/> if that is a limit of the proxy, and no failure of an instance.</summary>
    public CommandException? Refused { get; set; }

    /// <summary>Null unless its last attempt has asked for a receipt.</summary>
    public ReceiptPlace? Place { get; set; }

    /// <summary>The reply from the receipt of a lost link; empty for none. It holds over <see cref="Error"/>.</summary>
    public ReadOnlyMemory<byte> RecordedReply { get; set; }

    /// <summary>The keys that it names, without their database. For a script, those that it declares.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> NamedKeys()
    {
        var keys =
            Name.Length == 0 ? Keys.None
            : Command!.Has(Traits.RunsScript) ? Keys.OfScript
            : Command.Keys;
        return Enumerable.Range(0, keys.CountIn(Arguments)).Select(key => Arguments[keys.IndexOf(key)]);
    }
}
