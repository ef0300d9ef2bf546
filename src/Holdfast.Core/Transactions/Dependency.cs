namespace Holdfast.Transactions;

/// <summary>How much of a key the commands of a transaction have seen. Each level includes those before it.</summary>
public enum Dependency : byte
{
    None,

    /// <summary>Whether it exists. Writes and renewals by other clients are no conflict.</summary>
    Existence,

    /// <summary>Its value. Renewals by other clients are no conflict.</summary>
    Value,

    /// <summary>Its expiry.</summary>
    Expiry,
}
