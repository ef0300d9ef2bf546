using Holdfast.Sessions;

namespace Holdfast.Transactions.Running;

/// <summary>Whether a work can share a commit with that of other clients.</summary>
internal enum Sharing
{
    Never,

    /// <summary>The work writes only named keys, and has no logout.</summary>
    Possible,

    /// <summary>It has the commands of several clients, each of which has its own timeout.</summary>
    Shared,
}

/// <summary>What a <see cref="Runner"/> runs: an HTTP request, or a batch of Redis commands.</summary>
internal interface IWork
{
    /// <summary>The timestamp at which its oldest command reached Holdfast.</summary>
    long ArrivedAt { get; }

    int CommandCount { get; }

    /// <summary>The size of the requests, which the budget has counted already.</summary>
    long Bytes { get; }

    Sharing Sharing { get; }

    /// <summary>The keys that the work may change, as far as its commands name them.</summary>
    IEnumerable<SessionKey> WrittenKeys { get; }

    /// <summary>Whether a proxy must be able to learn from the store that the work has taken effect.</summary>
    bool NeedsReceipts => false;

    /// <summary>The puts that record the replies of the last attempt, one for each such connection.</summary>
    Change[] ListReceipts() => [];

    /// <summary>Runs once for each attempt, so it must have no lasting effect outside the transaction.</summary>
    ValueTask RunAsync();
}
