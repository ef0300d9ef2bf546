namespace Holdfast.Transactions;

/// <summary>What the commit of an attempt has to do. Each level may include those before it.</summary>
public enum Changes : byte
{
    /// <summary>The attempt only reads, and needs no commit.</summary>
    None,

    /// <summary>The client gets the value that it has read, even if these renewals fail.</summary>
    OptionalRenewals,

    Deletes,

    /// <summary>It stores a value or an expiry.</summary>
    Writes,
}
