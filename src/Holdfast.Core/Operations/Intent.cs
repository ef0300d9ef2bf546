namespace Holdfast.Operations;

/// <summary>What a client has asked for a key, as far as <see cref="FinalLogouts"/> cannot tell that from the change.</summary>
[Flags]
internal enum Intent : byte
{
    None = 0,

    /// <summary>It has deleted the key by its name. An expiry, a flush and the removal of a last item are no logouts.</summary>
    LogOut = 1,

    /// <summary>It has written the key on the condition that there is none, as a lock does.</summary>
    Create = 2,

    /// <summary>It has moved an entry to the key. To drop that write would lose the entry.</summary>
    MoveTo = 4,
}
