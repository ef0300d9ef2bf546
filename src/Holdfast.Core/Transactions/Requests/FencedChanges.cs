using Holdfast.Storage;

namespace Holdfast.Transactions.Requests;

/// <summary>Lets a commit depend on the fences of its connections.</summary>
internal static class FencedChanges
{
    public static Change[] Of(IEntryStore store, Change[] changes, Fence[] fences)
    {
        if (!store.Supports(Need.MultiKeyCommits))
        {
            return Array.ConvertAll(changes, change => change with { Fences = fences });
        }

        var fenced = new Change[changes.Length + fences.Length];
        changes.CopyTo(fenced, 0);
        for (var index = 0; index < fences.Length; index++)
        {
            fenced[changes.Length + index] = new Change(ChangeKind.Check, fences[index].Key, Condition.Absent);
        }

        return fenced;
    }

    /// <summary>Call this after a conflict, which does not say whose condition has failed.</summary>
    public static async ValueTask NoteRaisedAsync(IEntryStore store, Fence[] fences, CancellationToken cancellationToken)
    {
        // Other stores read the fences themselves.
        for (var index = 0; index < fences.Length && store.Supports(Need.MultiKeyCommits); index++)
        {
            var read = await store.ReadAsync(fences[index].Key, cancellationToken);
            read.Entry?.Value.Dispose();
            fences[index].IsRaised |= read.Status == StoreStatus.Ok;
        }
    }
}
