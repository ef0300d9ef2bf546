using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Walks through the old store and copies each page. Each failure is a <see cref="StoreFailedException"/>.</summary>
internal sealed class Copier(MoveRecord record, OldStore old, IEntryStore store, Intake intake, TimeProvider time)
{
    /// <summary>Even a short copy lasts so long, so that another writer to the old store is noticed.</summary>
    private const long ShortestCopyMs = 3_000;

    private readonly WalkLease _lease = new();
    private long _nextCountMs;

    /// <summary>Goes on with the copy, unless another process does. Returns true when the old store has nothing more to give.</summary>
    public async Task<bool> RunAsync(MoveState move, CancellationToken stopping)
    {
        if (!MayCopy(move))
        {
            return false;
        }

        Arrivals arrivals = new(move, old, store, intake);
        var progress = move.Progress ?? await BeginAsync();
        if (progress is { Databases: [], Unlisted: > 0 } && store.NowMs >= _nextCountMs)
        {
            progress = progress with { Unlisted = await CountUnlistedAsync(arrivals, stopping) };
        }

        while (!ReferenceEquals(progress, move.Progress) || progress.Databases.Count > 0)
        {
            var saving = progress;
            move = (await record.UpdateAsync(state => Saved(state, saving), stopping))!;
            if (move is not { Phase: MovePhase.Copying } || move.Copier != _lease.Process)
            {
                return false;
            }

            if (progress.Databases.Count > 0)
            {
                progress = await CopySomeAsync(arrivals, progress, stopping);
            }
        }

        return progress.Unlisted == 0 && store.NowMs >= move.ChangedOverMs + ShortestCopyMs;
    }

    /// <summary>Asks for a first page, so that a missing right shows while the servers can still go back.</summary>
    public async Task RehearseAsync()
    {
        await BeginAsync();
        await (await FindImportAsync() is null ? (Task)old.ListAsync(0, 0) : old.ExportAsync(0, 0));
    }

    /// <summary>Returns null unless the old store hands out sealed entries, and the new one takes them.</summary>
    private async Task<ISealedImport?> FindImportAsync() =>
        await old.DescribeAsync() is { IsHoldfast: true, HasOnlyStrings: false } ? store.Capabilities.SealedImport : null;

    private bool MayCopy(MoveState move) =>
        move.Phase == MovePhase.Copying && _lease.MayWalk(move.Copier, move.SavedAtMs, store.NowMs);

    private MoveState? Saved(MoveState? move, WalkProgress progress) =>
        move is not null && MayCopy(move)
            ? move with
            {
                Copier = _lease.Process,
                SavedAtMs = store.NowMs,
                Progress = progress,
            }
            : move;

    private async Task<WalkProgress> BeginAsync()
    {
        var server = await old.ReadInfoAsync("server");
        var counts = await old.CountAsync();
        var refused = counts
            .Where(count => intake.FindObstacle(count.Database) is not null)
            .Select(count => new NotTaken(count.Database, intake.FindObstacle(count.Database)!, count.Keys));

        // A Holdfast may answer with counts that are a minute old.
        var databases = server is { IsHoldfast: true, HasOnlyStrings: false }
            ? Enumerable.Range(0, server.HoldfastDatabases)
            : counts.Select(count => count.Database).Prepend(0).Distinct();
        var total = counts.Where(count => intake.FindObstacle(count.Database) is null).Sum(count => count.Keys);
        return new(server.Run, [.. databases.Where(database => intake.FindObstacle(database) is null)], total, [.. refused])
        {
            Unlisted = 0,
        };
    }

    private async Task<WalkProgress> CopySomeAsync(Arrivals arrivals, WalkProgress progress, CancellationToken stopping)
    {
        var began = time.GetTimestamp();
        var import = await FindImportAsync();
        do
        {
            stopping.ThrowIfCancellationRequested();
            progress = await CopyPageAsync(arrivals, progress, import);
        } while (progress.Databases.Count > 0 && time.GetElapsedTime(began) < WalkLease.SaveInterval);

        await old.DemandFenceAsync();
        return (await old.ReadInfoAsync("server")).Run == progress.OldRun ? progress : await BeginAsync();
    }

    private async Task<WalkProgress> CopyPageAsync(Arrivals arrivals, WalkProgress progress, ISealedImport? import)
    {
        var database = progress.Databases[0];
        if (await arrivals.IsClosedAsync(database))
        {
            return progress.After(cursor: 0, seen: 0, unlisted: 0, []);
        }

        if (import is not null)
        {
            var (_, entries, cursor) = await arrivals.CopySealedAsync(database, progress.Cursor, import);
            return progress.After(cursor, entries.Count, unlisted: 0, []);
        }

        var page = await old.ListAsync(database, progress.Cursor);
        return progress.After(page.Cursor, page.Names.Count, page.Unlisted, await arrivals.CopyAsync(database, page.Names));
    }

    /// <summary>Nothing renews the entries of the old store any more, so this number falls as they expire.</summary>
    private async Task<long?> CountUnlistedAsync(Arrivals arrivals, CancellationToken stopping)
    {
        var beganMs = store.NowMs;
        long? unlisted = 0;
        var databases = Enumerable.Range(0, (await old.ReadInfoAsync("server")).HoldfastDatabases);
        foreach (var database in databases.Where(database => intake.FindObstacle(database) is null))
        {
            for (long? cursor = await arrivals.IsClosedAsync(database) ? null : 0; cursor is not null; )
            {
                stopping.ThrowIfCancellationRequested();
                var page = await old.ListAsync(database, cursor.Value);
                unlisted += page.Unlisted;
                cursor = page.Cursor == 0 ? null : page.Cursor;
            }
        }

        await old.DemandFenceAsync();
        _nextCountMs = store.NowMs + Math.Max(WalkLease.TakeOverMs, WalkLease.RestFactor * (store.NowMs - beganMs));
        return unlisted;
    }
}
