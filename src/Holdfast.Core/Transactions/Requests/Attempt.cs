using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Transactions.Requests;

/// <summary>How one attempt of a transaction has ended. The runner decides what follows, and returns the end of the last attempt.</summary>
public closed record Attempt
{
    /// <summary>The changes are committed, or there were none.</summary>
    public sealed record Done : Attempt
    {
        public static Done Instance { get; } = new();
    }

    /// <summary>Another client has changed or logged out one of the keys. Nothing was applied.</summary>
    public sealed record Conflict(SessionKey[] Keys) : Attempt;

    /// <summary>The attempt needs the locks of these keys first. Nothing was applied.</summary>
    public sealed record Locked(SessionKey[] Keys) : Attempt;

    /// <summary>Another task must succeed before the next attempt. Nothing was applied.</summary>
    public sealed record Postponed(Task Until) : Attempt;

    /// <summary>A call of the store has failed.</summary>
    public closed record StorageFailed(StorageError Error) : Attempt;

    /// <summary>The storage is away. Nothing was applied, unless the request was stopped in the middle of its commit.</summary>
    public sealed record Outage(StorageError Error) : StorageFailed(Error);

    /// <summary>The storage went away during the commit, which may have taken effect. The commands must not run again.</summary>
    public sealed record InDoubt(StorageError Error, Resolver Resolve) : StorageFailed(Error);

    /// <summary>Waiting would not help, as with a full disk or a damaged entry.</summary>
    public sealed record Refused(StorageError Error) : StorageFailed(Error);

    /// <summary>The request ends with an error: it has met a limit or a bug, or the runner has given up on the storage.</summary>
    /// <param name="IsInDoubt">Whether the changes may have taken effect all the same.</param>
    /// <param name="IsPermanent">False after an outage, in which another instance might serve.</param>
    public sealed record Failed(OperationException Error, bool IsInDoubt, bool IsPermanent) : Attempt;

    /// <summary>The commands must run in smaller groups, for example because a logout concerns only some. Nothing was applied.</summary>
    public sealed record Split : Attempt;

    /// <summary>A save would undo a later logout, so its request must get an error. Nothing was applied.</summary>
    /// <param name="ArrivedAt">The timestamp at which that save reached Holdfast.</param>
    public sealed record Overtaken(SessionKey Key, long ArrivedAt) : Attempt;

    /// <summary>The store cannot take the request's receipt, but might take the request without it. Nothing was applied.</summary>
    public sealed record NoReceipt : Attempt;

    public static Attempt Of(StorageError error) =>
        error.Result switch
        {
            { Resolve: { } resolve } => new InDoubt(error, resolve),
            var result when result.IsOutage() => new Outage(error),
            _ => new Refused(error),
        };
}

/// <summary>A failed call of the store.</summary>
/// <param name="Key">Only for the id of its request.</param>
public readonly record struct StorageError(StoreOperation Operation, WriteResult Result, SessionKey Key = default);

/// <summary>Ends an attempt in the middle of a command or script. It carries the result to the runner.</summary>
public sealed class AttemptException(Attempt attempt) : Exception
{
    public Attempt Attempt => attempt;
}
