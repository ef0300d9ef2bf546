namespace Holdfast.Operations;

/// <summary>What a request does to its keys. The rights that it needs follow from this.</summary>
[Flags]
public enum Operation
{
    /// <summary>It touches no key, so every caller may send it.</summary>
    None = 0,
    Read = 1,
    Write = 2,
    Delete = 4,

    /// <summary>It changes a life, and leaves the value.</summary>
    Renew = 8,

    /// <summary>It shows keys that the client has not named.</summary>
    List = 16,

    /// <summary>It removes all keys of a database.</summary>
    Flush = 32,

    /// <summary>It sends a message, and touches no key.</summary>
    Publish = 64,
}
