namespace Holdfast.Storage;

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

        return await new Progress(writes, apply).ContinueAsync(cancellationToken).ConfigureAwait(false);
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
        return read.Status is StoreStatus.Ok or StoreStatus.NotFound ? change.Judge(read.Entry) : read.Result;
    }

    /// <summary>Remembers which writes are applied, so that a commit can go on where an outage stopped it.</summary>
    private sealed class Progress(Change[] writes, Func<Change, CancellationToken, ValueTask<WriteResult>> apply)
    {
        private readonly WriteResult?[] _results = new WriteResult?[writes.Length];

        private bool HasApplied => Array.Exists(_results, result => result?.Status == StoreStatus.Ok);

        public async ValueTask<WriteResult> ContinueAsync(CancellationToken cancellationToken)
        {
            WriteResult failure = WriteResult.Ok;
            for (int index = 0; index < writes.Length; index++)
            {
                WriteResult result = await StepAsync(index, cancellationToken).ConfigureAwait(false);
                _results[index] = result;

                // A delete that fails does not stop the others, so that as many logouts as possible hold.
                if (
                    result.Status is StoreStatus.Exists or StoreStatus.NotFound
                    || (result.Status != StoreStatus.Ok && writes[index].Kind != ChangeKind.Delete)
                )
                {
                    failure = result;
                    break;
                }

                failure = failure.Status == StoreStatus.Ok ? result : failure;
            }

            bool hasBegun = Array.Exists(_results, result => result is { Status: StoreStatus.Ok } or { Resolve: not null });
            return hasBegun ? failure.InDoubt(ContinueAsync) : failure;
        }

        private ValueTask<WriteResult> StepAsync(int index, CancellationToken cancellationToken)
        {
            Change change = writes[index];
            bool keepsCondition = (index == 0 && !HasApplied) || change.Kind == ChangeKind.Renew;
            return _results[index] switch
            {
                { Status: StoreStatus.Ok } => new(WriteResult.Ok),
                { Resolve: { } resolve } => resolve(cancellationToken),
                _ => apply(keepsCondition ? change : change with { Condition = Condition.Always }, cancellationToken),
            };
        }
    }
}
