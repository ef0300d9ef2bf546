namespace Holdfast.Transactions.Running;

/// <summary>Whether a work can share a commit with that of other clients.</summary>
public enum Sharing : byte
{
    Never,

    /// <summary>The work writes only named keys, and has no logout.</summary>
    Possible,

    /// <summary>It has the commands of several clients, each of which has its own timeout.</summary>
    Shared,
}
