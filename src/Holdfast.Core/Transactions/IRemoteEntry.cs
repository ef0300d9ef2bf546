using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>
/// What a read returns for a large collection while a move forwards to another store. The items stay there. The entry records what one
/// attempt has read of them, and a commit with this basis checks those reads.
/// </summary>
internal interface IRemoteEntry
{
    /// <summary>Whether all recorded reads were true at the moment of the last one.</summary>
    bool IsValidated { get; }

    RemoteValue Open(Transaction transaction);
}
