namespace Holdfast.Storage;

/// <summary>When a store may keep a later expiry on its disk than the exact one, so that the next renewals need no write.</summary>
/// <remarks>That later expiry becomes the true one only after a crash.</remarks>
public enum Leeway : byte
{
    /// <summary>In a renewal, as usual.</summary>
    InRenewals,

    /// <summary>Never. The client has named a time, or the key gets no slack.</summary>
    None,

    /// <summary>In a put too. The key's framework renews it after each save, and refuses a session that is too old.</summary>
    InAllWrites,
}
