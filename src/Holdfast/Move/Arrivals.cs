using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Brings entries from the old store into the new one. It never replaces an entry, and never passes a mark.</summary>
/// <remarks>
/// One commit checks the marks and stores the entry. A store may lack such commits. There the entry is written with a time before the move,
/// so that each later write or delete wins. Each failure is a <see cref="StoreFailedException"/>.
/// </remarks>
internal sealed class Arrivals(MoveState move, OldStore old, IEntryStore store, Intake intake)
{
    /// <summary>The clocks of instances that backdate writes may differ by so much.</summary>
    private const long ClockMarginMs = TimeSpan.MillisecondsPerMinute;

    private static readonly ParallelOptions s_together = new() { MaxDegreeOfParallelism = 32 };

    private readonly Marks _marks = new(move.Id);

    public CopyTicket Ticket => new(_marks.Ticket, store);

    /// <summary>Lets the new store alone decide about these keys from now on. Call it before a change, and after a miss.</summary>
    public Task SettleAsync(IEnumerable<SessionKey> keys) =>
        Parallel.ForEachAsync(keys, s_together, (key, _) => SettleAsync(key));

    /// <summary>Copies keys of a database. Returns those that the new store cannot hold.</summary>
    public Task<List<NotTaken>> CopyAsync(int database, IReadOnlyList<byte[]> names) =>
        Ticket.RunAsync(ticket => CopyAsync(database, names, ticket));

    /// <summary>Returns the old entry of a key, unless the new store alone decides about it. It stores nothing.</summary>
    public async Task<OldEntry?> PeekAsync(SessionKey key) =>
        await IsSettledAsync(key) || await FetchAsync(key, intake.WholeIfPossible, needsVersion: true) is not { } entry ? null
        : intake.FindObstacle(key, entry) is null ? entry
        : entry with { Content = null, Count = 0 };

    public async Task<bool> IsSettledAsync(SessionKey key) =>
        await ExistsAsync(_marks.Of(key)) || await IsClosedAsync(Databases.DatabaseOf(key.Utf8.Span)!.Value);

    /// <summary>The change that hides an old entry, for the commit that deletes its key.</summary>
    public Change MarkOf(SessionKey key, OldEntry entry) =>
        Marks.Put(_marks.Of(key), entry.EndsAtMs) with
        {
            MayUseDiskReserve = true,
        };

    private async Task<List<NotTaken>> CopyAsync(int database, IReadOnlyList<byte[]> names, Change[] ticket)
    {
        List<NotTaken> notTaken = [];
        await foreach (var entries in old.ReadAllAsync(database, names, needsFence: true, intake.Whole))
        {
            Dictionary<SessionKey, Change> puts = [];
            foreach (var (name, entry) in entries)
            {
                var key = Databases.KeyOf(database, name);
                if (intake.FindObstacle(key, await intake.MeasureAsync(old, key, entry, needsFence: true)) is { } obstacle)
                {
                    notTaken.Add(new(database, obstacle));
                }
                else if (ComesInParts(entry))
                {
                    await SettleLargeAsync(key);
                }
                else
                {
                    puts[key] = PutOf(key, entry);
                }
            }

            await (
                store.Supports(Need.MultiKeyCommits)
                    ? CopyAsync(database, [.. puts.Values], CommitAsync)
                    : CopyBackdatedAsync(puts.Values)
            );
        }

        return notTaken;

        ValueTask<WriteResult> CommitAsync(Change[] puts, Change isOpen) =>
            store.CommitAsync(
                (Change[])[isOpen, .. ticket, .. puts, .. puts.Select(put => Marks.Absent(_marks.Of(put.Key)))],
                CancellationToken.None
            );
    }

    /// <summary>Copies a page of entries without their keys, and returns it.</summary>
    public Task<SealedPage> CopySealedAsync(int database, long cursor, ISealedImport import) =>
        Ticket.RunAsync(async ticket =>
        {
            var page = await old.ExportAsync(database, cursor);
            var isRoot = page.Entries.ToLookup(entry => import.CollectionOf(entry) is not null);
            foreach (var root in isRoot[true])
            {
                await CopySealedRootAsync(database, cursor, root, import, ticket);
            }

            await CopyAsync(database, [.. isRoot[false]], (some, isOpen) =>
                import.ImportAsync(
                    database,
                    some,
                    [isOpen, .. ticket, .. some.Select(entry => Marks.Absent(_marks.Of(database, entry.Name)))],
                    CancellationToken.None
                )
            );
            return page;
        });

    /// <inheritdoc cref="Marks.Close"/>
    public Change Close(int database) => _marks.Close(database);

    public Task<bool> IsClosedAsync(int database) => ExistsAsync(_marks.OfDatabase(database));

    private Change PutOf(SessionKey key, OldEntry entry) =>
        intake.PutOf(key, entry.Content!.Kind, entry.Content.Bytes, entry.EndsAtMs);

    private async ValueTask SettleAsync(SessionKey key)
    {
        if (!await IsSettledAsync(key))
        {
            await Ticket.RunAsync(ticket => SettleAsync(key, ticket));
        }
    }

    /// <summary>Returns whether it has written anything.</summary>
    private async Task<bool> SettleAsync(SessionKey key, Change[] ticket)
    {
        if (await FetchAsync(key, intake.Whole) is not { } entry)
        {
            return false;
        }

        if (ComesInParts(entry))
        {
            await SettleLargeAsync(key);
            return true;
        }

        var (isOpen, mark) = (IsOpen(Databases.DatabaseOf(key.Utf8.Span)!.Value), _marks.Of(key));
        var isTaken = intake.FindObstacle(key, entry) is null;
        if (isTaken && !store.Supports(Need.MultiKeyCommits))
        {
            await BackdateAsync(PutOf(key, entry));
        }
        else if (
            isTaken
            && await TryCommitAsync([PutOf(key, entry), Marks.Put(mark, entry.EndsAtMs, Condition.Absent), isOpen, .. ticket])
        )
        {
            return true;
        }

        return await TryCommitAsync([Marks.Put(mark, entry.EndsAtMs), .. ticket]);
    }

    private async Task<OldEntry?> FetchAsync(SessionKey key, WholeLimit whole, bool needsVersion = false)
    {
        var (database, name) = (Databases.DatabaseOf(key.Utf8.Span)!.Value, Databases.NameOf(key).ToArray());
        return await old.ReadAllAsync(database, [name], needsFence: true, whole, needsVersion).SingleAsync() is [var (_, entry)]
            ? entry
            : null;
    }

    /// <summary>Commits all at once. If one of them is there already or has a mark, each goes alone.</summary>
    private async Task CopyAsync<T>(int database, T[] entries, Func<T[], Change, ValueTask<WriteResult>> commit)
    {
        if (entries.Length > 0 && !(await commit(entries, IsOpen(database))).IsOkOrThrow())
        {
            await Task.WhenAll(entries.Select(async entry => (await commit([entry], IsOpen(database))).ThrowIfFailed()));
        }
    }

    /// <summary>Cassandra forgets a delete after some days. The mark stays as long as the old entry.</summary>
    private Task CopyBackdatedAsync(IEnumerable<Change> puts) => Parallel.ForEachAsync(puts, s_together, async (put, _) =>
        {
            if (!await ExistsAsync(_marks.Of(put.Key)))
            {
                await BackdateAsync(put);
            }
        });

    private async Task BackdateAsync(Change put)
    {
        var writes = store.Capabilities.BackdatedWrites
            ?? throw new NotSupportedException("A store without commits of several keys must backdate writes.");
        (await writes.PutAsOfAsync(put, move.BeganMs - ClockMarginMs, CancellationToken.None)).ThrowIfFailed();
    }

    public Change IsOpen(int database) => Marks.Absent(_marks.OfDatabase(database));

    private async Task<bool> TryCommitAsync(params Change[] changes) =>
        (await store.CommitAsync(changes, CancellationToken.None)).IsOkOrThrow();

    public async Task<bool> ExistsAsync(SessionKey key)
    {
        var read = await store.ReadAsync(key, CancellationToken.None);
        read.Entry?.Value.Dispose();
        return read.Result.IsOkOrThrow();
    }

    // Large collections. One instance uploads the pages, and then one commit stores the root and the mark.

    public static StoreFailedException NoRoom() =>
        new("the disk has no room for a large collection of the old store: free space", StoreStatus.OutOfSpace);

    private bool ComesInParts(OldEntry entry) => entry.IsLarge && intake.Pages is not null;

    /// <summary>The shared copy has a ticket of its own, and reads the entry again under that ticket.</summary>
    private Task SettleLargeAsync(SessionKey borrowed) => old.Copies.RunAsync(borrowed, key => Ticket.RunAsync(async ticket =>
            {
                await ClaimAsync(Databases.DatabaseOf(key.Utf8.Span)!.Value, _marks.Of(key), ticket, guards =>
                    CopyItemsAsync(key, guards)
                );
                return true;
            }));

    private async Task CopyItemsAsync(SessionKey key, Change[] guards)
    {
        if (await FetchAsync(key, intake.Whole) is not { } found)
        {
            return;
        }

        var entry = await intake.MeasureAsync(old, key, found, needsFence: true);
        if (store.Capabilities.FreeSpace?.BytesForValues < SpaceCheck.Estimate(1, [SpaceCheck.BytesOf(entry, intake)]))
        {
            throw NoRoom();
        }

        var changes =
            intake.FindObstacle(key, entry) is not null || await ExistsAsync(key) ? []
            : entry.IsLarge ? await ImportUnder(_marks.Of(key), guards).ReadItemsAsync(key, entry)
            : [PutOf(key, entry)];
        if (!await TryCommitAsync([.. changes, Marks.Put(_marks.Of(key), entry.EndsAtMs, Condition.Absent), .. guards]))
        {
            throw PageCalls.Interrupted();
        }
    }

    /// <summary>The pages keep their keys. The guards stop a late copier, which would overwrite pages that clients have changed.</summary>
    private Task CopySealedRootAsync(int database, long cursor, SealedEntry root, ISealedImport import, Change[] ticket)
    {
        var mark = _marks.Of(database, root.Name);
        return ClaimAsync(database, mark, ticket, async guards =>
        {
            Change[] changes =
            [
                .. await ImportUnder(mark, guards).ReadSealedAsync(database, cursor, root, import.CollectionOf(root)!.Value),
                Marks.Put(mark, root.EndsAtMs, Condition.Absent),
                .. guards,
            ];

            // If the changes succeed without the root, its key has been copied by name.
            if (
                !(await import.ImportAsync(database, [root], changes, CancellationToken.None)).IsOkOrThrow()
                && !await TryCommitAsync(changes)
            )
            {
                throw PageCalls.Interrupted();
            }
        });
    }

    private CollectionImport ImportUnder(SessionKey mark, Change[] guards) =>
        new(old, intake, new(store, [Marks.Absent(mark), .. guards]));

    /// <param name="copy">Gets the conditions for each of its commits.</param>
    private Task ClaimAsync(int database, SessionKey mark, Change[] ticket, Func<Change[], Task> copy) =>
        new CopyClaim(Marks.ClaimOf(mark), store, old.Time).RunAsync(
            async () => await ExistsAsync(mark) || await IsClosedAsync(database),
            isHeld => copy([isHeld, IsOpen(database), .. ticket])
        );
}
