namespace Holdfast.Operations;

/// <summary>How <see cref="Transaction.TryRunAsync"/> has ended.</summary>
internal enum RunResult
{
    /// <summary>Its changes are committed, or it had none.</summary>
    Done,

    /// <summary>Another writer has changed or locked one of its keys. Nothing was applied.</summary>
    Conflict,

    /// <summary>It would have to wait for the storage or for an earlier write, and may not. Nothing was applied.</summary>
    WouldWait,
}
