namespace Holdfast.Sessions;

/// <summary>The commit of a plain store: its changes go one after the other.</summary>
/// <remarks>
/// A caller repeats a commit whose condition has failed, so nothing may be applied by then. Therefore only the first change that writes keeps
/// its condition. The conditions of the other changes are checked by reads, before the first write.
/// </remarks>
public static class OneByOne
{
    /// <summary>Deletes come last, and only if all else has succeeded, so a renamed entry is never lost.</summary>
    /// <param name="store">For the reads.</param>
    /// <param name="changes">As for <see cref="IEntryStore.CommitAsync"/>.</param>
    /// <param name="apply">Applies one change.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async ValueTask<WriteResult> CommitAsync(
        IEntryStore store,
        ReadOnlyMemory<Change> changes,
        Func<Change, CancellationToken, ValueTask<WriteResult>> apply,
        CancellationToken cancellationToken
    )
    {
        Change[] all = changes.ToArray();
        Change[] writes =
        [
            .. all.Where(change => change.Kind != ChangeKind.Check).OrderBy(change => change.Kind == ChangeKind.Delete),
        ];
        foreach (Change change in all.Where(change => change.Kind == ChangeKind.Check).Concat(writes.Skip(1)))
        {
            if (
                await store.CheckAsync(change, cancellationToken).ConfigureAwait(false) is { Status: not StoreStatus.Ok } obstacle
            )
            {
                return obstacle;
            }
        }

        WriteResult first = WriteResult.Ok;
        foreach ((int index, Change change) in writes.Index())
        {
            bool keepsCondition = index == 0 || change.Kind == ChangeKind.Renew;
            WriteResult result = await apply(
                    keepsCondition ? change : change with { Condition = Condition.Always },
                    cancellationToken
                )
                .ConfigureAwait(false);

            // A delete that fails does not stop the others, so that as many logouts as possible hold.
            if (
                result.Status is StoreStatus.Exists or StoreStatus.NotFound
                || (result.Status != StoreStatus.Ok && change.Kind != ChangeKind.Delete)
            )
            {
                return result;
            }

            first = first.Status == StoreStatus.Ok ? result : first;
        }

        return first;
    }

    /// <summary>Reads whether the condition of a change holds now. Returns what a commit would return.</summary>
    /// <param name="store">The store.</param>
    /// <param name="change">The change.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async ValueTask<WriteResult> CheckAsync(
        this IEntryStore store,
        Change change,
        CancellationToken cancellationToken
    )
    {
        if (change.Condition == Condition.Always)
        {
            return WriteResult.Ok;
        }

        EntryResult read = await store.ReadAsync(change.Key, cancellationToken).ConfigureAwait(false);
        read.Entry?.Value.Dispose();
        return read.Status is StoreStatus.Ok or StoreStatus.NotFound
            ? change.Judge(read.Entry)
            : new WriteResult(read.Status, read.Reason);
    }
}
