using Holdfast.Storage;

namespace Holdfast.Transactions;

/// <summary>A key that must not change before a later transaction.</summary>
/// <param name="key">Its bytes belong to the watch.</param>
public sealed class Watch(SessionKey key)
{
    public SessionKey Key => key;

    /// <summary>What the key had; null for nothing. It shows the changes of other instances, a flush, and the end of the entry's life.</summary>
    public (long Version, long EndsAtMs)? Seen { get; set; }

    /// <summary>False until <see cref="Seen"/> is known.</summary>
    public bool IsRead { get; set; }

    /// <summary>Set by each write of this instance. It also shows a key that came and went.</summary>
    public bool IsWritten { get; set; }
}
