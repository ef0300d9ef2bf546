namespace Holdfast.Transactions.Logouts;

/// <summary>What becomes of a save that meets a tombstone.</summary>
public enum Verdict
{
    /// <summary>The save takes effect after the logout.</summary>
    Store,

    /// <summary>The save counts as done just before the logout. It gets its usual reply.</summary>
    Drop,

    /// <summary>The save fits neither before nor after the logout. Its whole request gets an error.</summary>
    Refuse,
}
