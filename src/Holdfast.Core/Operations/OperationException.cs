using Holdfast.Limiting;

namespace Holdfast.Operations;

/// <summary>Ends a whole transaction, because of a limit or a failure of the storage. No script can catch it.</summary>
/// <param name="message">For the client. It never contains a key or a value.</param>
public sealed class OperationException(string message, Outcome outcome, Refusal? refusal = null) : Exception(message)
{
    public Outcome Outcome => outcome;

    /// <summary>What the operator is told; null for a failure that has been logged.</summary>
    public Refusal? Refusal => refusal;

    /// <summary>The first word of its error on Redis. phpredis takes ERR for "missing", so no failure of Holdfast has it.</summary>
    public string Code { get; init; } =
        outcome switch
        {
            Outcome.Busy or Outcome.Unavailable or Outcome.Damaged or Outcome.Fault => "LOADING",
            Outcome.OutOfSpace => "OOM",
            _ => "ERR",
        };

    public static OperationException TooLong(string what, Limit limit, Outcome outcome = Outcome.Invalid) =>
        new($"the {what} is longer than {limit.Setting} ({limit.Most})", outcome, limit.Refusal);

    public static OperationException Busy(Limit limit) =>
        new($"{limit.Setting} is used up, try again", Outcome.Busy, limit.Refusal);

    public static OperationException TooManyItems(Limit limit) =>
        new(
            $"the command needs more items of a large collection than fit into {limit.Setting} ({limit.Most}): use a scan, or smaller ranges",
            Outcome.Invalid,
            limit.Refusal
        )
        {
            Code = "OOM",
        };

    public static OperationException NeverFits(Limit limit) =>
        new(
            $"the request has more keys or bytes than fit into {limit.Setting} ({limit.Most}): send them in smaller parts",
            Outcome.Invalid,
            limit.Refusal
        )
        {
            Code = "OOM",
        };

    public static OperationException ReadsTooMuch(Limit limit) =>
        new(
            $"the command needs more bytes than fit into {limit.Setting} ({limit.Most}): ask for fewer keys or items at a time",
            Outcome.Invalid,
            limit.Refusal
        )
        {
            Code = "OOM",
        };

    /// <summary>For a limit that has no setting.</summary>
    /// <param name="cause">Has nothing that a client sent.</param>
    public static OperationException Beyond(string cause, string remedy) =>
        new(cause, Outcome.Invalid, new(RefusalKind.Limit, cause, remedy));

    /// <summary>An error, and never a missing value: clients would log their users out.</summary>
    /// <param name="isPermanent">True if only the operator can help, as with a missing grant.</param>
    public static OperationException StorageFailed(Outcome outcome, bool isPermanent = false) =>
        outcome switch
        {
            Outcome.OutOfSpace => new("the storage has no room for more values", outcome),
            Outcome.Unavailable when isPermanent => new("storage unavailable for this command, see the log of Holdfast", outcome),
            Outcome.Unavailable => new("storage unavailable, try again", outcome),
            Outcome.Damaged => new(
                "a stored entry is damaged or from a later version, or needs a missing secret, see the log of Holdfast",
                outcome
            ),
            _ => new("internal error, see the log of Holdfast", Outcome.Fault),
        };
}
