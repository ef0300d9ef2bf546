using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>
/// What a read returns for a large collection while a move forwards to another store. The items stay there. The entry records the reads
/// of one attempt. The commit checks each recorded read.
/// </summary>
internal interface IRemoteEntry
{
    /// <summary>Whether all recorded reads were true at the moment of the last one.</summary>
    bool IsValidated { get; }

    RemoteValue Open(Transaction transaction);
}
