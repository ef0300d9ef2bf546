using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>Brings entries from the old store into the new one. It never replaces an entry, and never passes a mark.</summary>
/// <remarks>
/// One commit checks the marks and stores the entry. A plain store has no such commit. There the entry is written with a time before the move,
/// so that each later write or delete wins. Each failure is a <see cref="StoreFailedException"/>.
/// </remarks>
internal sealed class Arrivals(MoveState move, OldStore old, IEntryStore store, Intake intake)
{
    /// <summary>The clocks of instances on a plain store may differ by so much.</summary>
    private const long ClockMarginMs = TimeSpan.MillisecondsPerMinute;

    private static readonly ParallelOptions s_together = new() { MaxDegreeOfParallelism = 32 };

    private readonly Marks _marks = new(move.Id);

    /// <summary>Lets the new store alone decide about these keys from now on. Call it before a change, and after a miss.</summary>
    public Task SettleAsync(IEnumerable<SessionKey> keys) =>
        Parallel.ForEachAsync(keys, s_together, (key, _) => SettleAsync(key));

    /// <summary>Copies keys of a database. Returns those that the new store cannot hold.</summary>
    public async Task<List<NotTaken>> CopyAsync(int database, IReadOnlyList<byte[]> names)
    {
        List<NotTaken> notTaken = [];
        await foreach (var entries in old.ReadAllAsync(database, names, needsFence: true))
        {
            Dictionary<SessionKey, Change> puts = [];
            foreach (var (name, entry) in entries)
            {
                if (intake.FindObstacle(Databases.KeyOf(database, name), entry) is { } obstacle)
                {
                    notTaken.Add(new(database, obstacle));
                }
                else
                {
                    var key = Databases.KeyOf(database, name);
                    puts[key] = PutOf(key, entry);
                }
            }

            await (store.IsPlain ? CopyToPlainAsync(puts.Values) : CopyAsync(database, [.. puts.Values], CommitAsync));
        }

        return notTaken;

        ValueTask<WriteResult> CommitAsync(Change[] puts, Change isOpen) =>
            store.CommitAsync(
                (Change[])[isOpen, .. puts, .. puts.Select(put => Marks.Absent(_marks.Of(put.Key)))],
                CancellationToken.None
            );
    }

    /// <summary>Copies entries without their keys.</summary>
    public Task CopyAsync(int database, IReadOnlyList<SealedEntry> entries, ISealedImport import) =>
        CopyAsync(database, [.. entries], (some, isOpen) =>
            import.ImportAsync(
                database,
                some,
                [isOpen, .. some.Select(entry => Marks.Absent(_marks.Of(database, entry.Name)))],
                CancellationToken.None
            )
        );

    /// <inheritdoc cref="Marks.Close"/>
    public Change Close(int database) => _marks.Close(database);

    public Task<bool> IsClosedAsync(int database) => ExistsAsync(_marks.OfDatabase(database));

    private static Change PutOf(SessionKey key, OldEntry entry) =>
        new(ChangeKind.Put, key, Condition.Absent)
        {
            EntryKind = entry.Content!.Kind,
            Value = new(entry.Content.Bytes),
            EndsAtMs = entry.EndsAtMs,
        };

    private async ValueTask SettleAsync(SessionKey key)
    {
        var (database, mark) = (Databases.DatabaseOf(key.Utf8.Span)!.Value, _marks.Of(key));
        if (await ExistsAsync(mark) || await IsClosedAsync(database))
        {
            return;
        }

        var name = Databases.NameOf(key).ToArray();
        if (await old.ReadAllAsync(database, [name], needsFence: true).SingleAsync() is not [var (_, entry)])
        {
            return;
        }

        var isTaken = intake.FindObstacle(key, entry) is null;
        if (isTaken && store.IsPlain)
        {
            await BackdateAsync(PutOf(key, entry));
        }
        else if (
            isTaken
            && await TryCommitAsync(PutOf(key, entry), Marks.Put(mark, entry.EndsAtMs, Condition.Absent), IsOpen(database))
        )
        {
            return;
        }

        await TryCommitAsync(Marks.Put(mark, entry.EndsAtMs));
    }

    /// <summary>Commits all at once. If one of them is there already or has a mark, each goes alone.</summary>
    private async Task CopyAsync<T>(int database, T[] entries, Func<T[], Change, ValueTask<WriteResult>> commit)
    {
        if (entries.Length > 0 && !StoreFailedException.IsOk(await commit(entries, IsOpen(database))))
        {
            await Task.WhenAll(entries.Select(async entry => StoreFailedException.IsOk(await commit([entry], IsOpen(database)))));
        }
    }

    /// <summary>Cassandra forgets a delete after some days. The mark stays as long as the old entry.</summary>
    private Task CopyToPlainAsync(IEnumerable<Change> puts) => Parallel.ForEachAsync(puts, s_together, async (put, _) =>
        {
            if (!await ExistsAsync(_marks.Of(put.Key)))
            {
                await BackdateAsync(put);
            }
        });

    private async Task BackdateAsync(Change put)
    {
        var writes = store.GetFeature<IBackdatedWrites>()
            ?? throw new NotSupportedException("A plain store must backdate writes.");
        StoreFailedException.IsOk(await writes.PutAsOfAsync(put, move.BeganMs - ClockMarginMs, CancellationToken.None));
    }

    private Change IsOpen(int database) => Marks.Absent(_marks.OfDatabase(database));

    private async Task<bool> TryCommitAsync(params Change[] changes) =>
        StoreFailedException.IsOk(await store.CommitAsync(changes, CancellationToken.None));

    private async Task<bool> ExistsAsync(SessionKey mark)
    {
        var read = await store.ReadAsync(mark, CancellationToken.None);
        read.Entry?.Value.Dispose();
        return StoreFailedException.IsOk(read.Status, read.Reason);
    }
}
