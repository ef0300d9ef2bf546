using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions.Indexing;

namespace Holdfast.Transactions;

/// <content>How a transaction keeps the index of users.</content>
public sealed partial class Transaction
{
    public UserOperations Users => new(userIndex, this);

    public IndexChanges IndexChanges =>
        UsedIndexChanges ??= new(userIndex, this, new(userIndex, Calls.ReadAsync, _request.Token));

    /// <summary>Null unless the attempt has read the index of users.</summary>
    public IndexChanges? UsedIndexChanges { get; private set; }

    /// <summary>Whether the commands may also run one by one.</summary>
    internal bool IsBatch => _request.IsBatch;

    /// <summary>The logins of one user change the same record, so they queue up for its lock after a conflict.</summary>
    private IEnumerable<SessionKey> IndexKeys => UsedIndexChanges is { IsNeeded: true } changes ? changes.Edit.Keys : [];

    /// <summary>For a command that names no key.</summary>
    public void NoteDone(Operation operation) => _effect.Done |= operation;

    /// <summary>Gives each written session of a user its stamp. Only a login has to read the index for that.</summary>
    public ValueTask StampSessionsAsync()
    {
        List<KeySlot>? unknown = null;
        foreach (var slot in Changes > Changes.Deletes && userIndex.Obstacle is null ? Slots : [])
        {
            if (
                slot is { Stores: true, Owners: null }
                && !SessionStamps.TryKeep(userIndex, slot, !_request.WasCommitRefused, NowMs)
            )
            {
                (unknown ??= []).Add(slot);
            }
        }

        return unknown is null ? default : EnterSessionsAsync(unknown);
    }

    /// <summary>Call this when the attempt has taken effect, and before the slots give back their values.</summary>
    public void NoteUsesInIndex()
    {
        UsedIndexChanges?.NoteCommitted();
        foreach (var slot in !Slots.IsEmpty && userIndex.Obstacle is null ? Slots : [])
        {
            SessionStamps.NoteUse(userIndex, slot, NowMs);
        }
    }

    /// <summary>In a store without stamps, only the value says whose logout a delete is.</summary>
    private void NoteOwnersBeforeDelete(KeySlot slot)
    {
        if (
            slot is { HoldsValue: true, EarlierOwners: null, Basis: { } stored }
            && userIndex is { HasStamps: false, Obstacle: null }
        )
        {
            slot.EarlierOwners = userIndex.OwnersOf(slot.Key, stored);
        }
    }

    private async ValueTask EnterSessionsAsync(List<KeySlot> slots)
    {
        try
        {
            foreach (var slot in slots)
            {
                await IndexChanges.EnterAsync(slot);
            }
        }
        catch (StoreFailedException failure)
            when (!IndexChanges.IsDemanded && (store.Traits.IsPartitioned || failure.IsPermanent))
        {
            IndexChanges.GiveUp(slots); // the replicas of the session may still be there
        }

        await YieldIfLongAsync(hasWaited: true);
    }
}
