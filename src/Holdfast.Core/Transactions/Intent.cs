namespace Holdfast.Transactions;

/// <summary>What a client has asked for a key. The rules of logouts cannot tell that from the change alone.</summary>
[Flags]
public enum Intent : byte
{
    None = 0,

    /// <summary>It has deleted the key by its name. An expiry and the removal of a last item are no logouts.</summary>
    LogOut = 1,

    /// <summary>It has written the key on the condition that there is none, as a lock does.</summary>
    Create = 2,

    /// <summary>It has moved an entry to the key.</summary>
    MoveTo = 4,

    /// <summary>It has set a string or some fields, as a page saves its session.</summary>
    Save = 8,

    /// <summary>Any other write, for example to a counter or a list.</summary>
    Edit = 16,

    /// <summary>Its script or MULTI has read or watched the key before any write, as some locks do.</summary>
    Look = 32,

    /// <summary>It has taken items out of a collection, as a logout does with an index.</summary>
    Remove = 64,

    /// <summary>Its script has found the client's own token in the key. A delete then releases a lock, and is no logout.</summary>
    Unlock = 128,
}
