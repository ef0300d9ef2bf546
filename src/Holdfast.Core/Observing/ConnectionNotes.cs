namespace Holdfast.Observing;

/// <summary>What a connection has done lately. In PHP, a connection serves one page at a time, so this is what that page has done.</summary>
internal sealed class ConnectionNotes
{
    /// <summary>The hash of the session's key for which it last sent <c>EXISTS</c>.</summary>
    public int? CheckedKey { get; set; }

    /// <summary>The hash of the session's key that it last read, and a checksum of the value; null for a missing one.</summary>
    public (int Key, uint? Checksum)? LastRead { get; set; }

    /// <summary>Belongs to the <see cref="IUserObserver"/>.</summary>
    public object? OfObserver { get; set; }
}
