namespace Holdfast.Transactions.Committing;

/// <summary>What must happen next to end an attempt.</summary>
public enum CommitStep : byte
{
    /// <summary>Nothing changes, and all reads are from one moment.</summary>
    Finish,

    /// <summary>Two answers of the store contradict each other, so the commands run again.</summary>
    Repeat,

    /// <summary>Nothing changes, but the reads are from several moments. One snapshot must confirm them.</summary>
    CheckReads,

    /// <summary>The commands have seen copies in memory, and no commit will check them. Read them, and plan again.</summary>
    ConfirmCopies,

    /// <summary>Encode the pages of large collections, and plan again.</summary>
    SavePages,

    /// <summary>A save has waited for longer than tombstones last, so it might undo a logout unnoticed.</summary>
    RefuseAsTooOld,

    /// <summary>The proxy needs a receipt, and the store cannot write one together with the changes.</summary>
    RefuseReceipt,

    /// <summary>Send an <see cref="AtomicCommit"/>.</summary>
    CommitAtOnce,

    /// <summary>Send a <see cref="StepwiseCommit"/>.</summary>
    CommitInSteps,
}
