using System.Diagnostics;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>A client's command, from its admission until its reply is written.</summary>
public sealed class PendingCommand(Arguments arguments, Client client, RedisServer server) : Call(arguments, client, server)
{
    /// <summary>The timestamp at which it joined the pipeline.</summary>
    public long Started { get; private set; }

    public Activity? Span { get; private set; }

    /// <summary>The client's database before the command.</summary>
    public int Database { get; private set; }

    public CommandContext Context => new(Client, Arrival, Operation);

    /// <summary>The operation in the command's row. It is None for a queue or a script, which may do anything.</summary>
    public Operation Operation { get; set; }

    /// <summary>False if it was refused or queued.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>Whether its reply or its failure is final.</summary>
    public bool IsFinished { get; set; }

    /// <summary>True if it must not share a commit with the command before it, because that has been tried.</summary>
    public bool StartsBatch { get; set; }

    /// <summary>True if the budget had no room for it within an <see cref="Overlap"/>.</summary>
    public bool MustNotOverlap { get; set; }

    public Reply Reply { get; set; }

    /// <summary>Null unless it has ended with an error.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Whether it may have taken effect, although it has failed.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether it has changed a key, or may have.</summary>
    public bool MayHaveWritten => IsInDoubt || (IsFinished && Failure is null && (Effect.Done & ~Operation.Read) != 0);

    /// <summary>Whether its failure was no outage, so that waiting would not help.</summary>
    public bool IsPermanentFailure { get; set; }

    public CommandEffect Effect { get; set; }

    /// <summary>Whether it has waited for the storage. It has then been counted as a request.</summary>
    public bool HasWaited { get; set; }

    /// <summary>What its reply has reserved in the budget.</summary>
    public long Reserved { get; set; }

    /// <summary>Whether its row allows a change. A read whose renewal may fail, as GETEX, does not count: its client needs the value while writes fail.</summary>
    public bool CountsAsWrite => Operation is not (Operation.Read or (Operation.Read | Operation.Renew));

    /// <summary>True for a write without a condition, such as a plain SET. Only for a command that is not finished.</summary>
    public bool IsUnconditional => Command!.Has(Traits.Unconditional) && Command.IsUnconditionalWith?.Invoke(this) is not false;

    /// <summary>Whether it sets a string or some fields, as a page saves its session.</summary>
    public bool IsSave => Operation == Operation.Write && IsUnconditional && Command!.Has(Traits.Idempotent);

    /// <summary>Call this when it joins the pipeline, because the commands before it can select another database.</summary>
    public void Start(long timestamp, Activity? span) => (Started, Span, Database) = (timestamp, span, Client.Database);

    public void Fail(Exception failure) => (Failure, IsFinished) = (failure, true);
}
