namespace Holdfast.Transactions;

/// <summary>What a framework does with the expiry of a key. That decides how late the key may expire.</summary>
public enum ExpiryRole : byte
{
    /// <summary>The expiry ends the key, and nothing more is known.</summary>
    Plain,

    /// <summary>
    /// The key is a hash that stores the time of each page, and the framework refuses a session that is too old. A late expiry keeps nobody
    /// logged in then, so even an absolute time gets slack.
    /// </summary>
    CheckedByFramework,

    /// <summary>
    /// At the key's expiry, the framework reads the session for the last time, to clean up after it. The session lasts only minutes longer,
    /// so this key gets no slack.
    /// </summary>
    Timer,
}
