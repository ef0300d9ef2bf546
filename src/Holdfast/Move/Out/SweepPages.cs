using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>Plans a sweep, and does the work of each page. Each failure is a <see cref="StoreFailedException"/>.</summary>
internal sealed class SweepPages(
    IEntryStore store,
    OldStore redis,
    Ledger ledger,
    Courier courier,
    MirrorQueue queue,
    DepartureRecord record
)
{
    private const int KeysPerPage = 250;

    private bool CanList => store.Capabilities.Listing is { CanList: true };

    /// <summary>The databases of the store that have keys. A store that cannot count names database 0.</summary>
    public async Task<List<(int Database, long Keys, long Bytes)>> CountAsync(CancellationToken cancellationToken)
    {
        if (store.Capabilities.Listing is not { } listing)
        {
            return [(0, 0, 0)];
        }

        List<(int, long, long)> counts = [];
        var (found, databases) = await store.Capabilities.FindDatabasesAsync(cancellationToken);
        found.ThrowIfFailed();
        foreach (var database in databases)
        {
            var count = await listing.CountAsync(database, cancellationToken);
            counts.AddRange(count.Result.IsOkOrThrow() && count.Keys > 0 ? [(database, count.Keys, count.Bytes)] : []);
        }

        return counts;
    }

    public async Task<SweepProgress> PlanAsync(DeparturePhase phase, CancellationToken stopping)
    {
        var run = (await redis.LookAsync()).Identity.Run;
        var epoch = record.Current.Epoch;
        var counts = await CountAsync(stopping);
        if (phase == DeparturePhase.HandingOver && (await record.ReadAsync()).Phase == phase)
        {
            await Task.WhenAll(counts.Select(count => courier.OpenLedgerAsync(count.Database, handsOver: true)));

            // First end the mirroring, or a late copy could appear behind the cursor.
            await Task.WhenAll(
                (await ledger.ListOpenAsync()).Select(database => ledger.WriteAsync(database, [], new HandOver()))
            );
        }

        // After a restart, Redis may be back in a state before the hand-over. After an eviction, only its keys tell which are left.
        var ledgers = await ledger.IdentifyAsync();
        var isUnchanged = record.Current.LastSweep is { Lost: 0 } last && (last.Run, last.Epoch) == (run, epoch);
        var corrected = phase == DeparturePhase.Leftover && isUnchanged ? [] : await ledger.ListOpenAsync();
        var ofStore = store.Capabilities.TableScan is { } scan
            ? Enumerable.Range(0, scan.Tables).Select(table => new SweepStep(SweepKind.Scan, table))
            : counts.Select(count => new SweepStep(
                CanList && phase != DeparturePhase.Leftover ? SweepKind.List : SweepKind.Count,
                count.Database
            ));
        return new(
            run,
            [.. corrected.Select(database => new SweepStep(SweepKind.Correct, database)), .. ofStore],
            counts.Sum(count => count.Keys)
        )
        {
            Epoch = epoch,
            Ledgers = ledgers,
            IsAfterSwitch = phase >= DeparturePhase.HandingOver,
        };
    }

    /// <summary>False if Redis has restarted or lost a ledger, so that the finished pages prove nothing.</summary>
    public async Task<bool> IsValidAsync(SweepProgress sweep) =>
        (sweep.Steps.Count > 0 || sweep.Ledgers == await ledger.IdentifyAsync())
        && sweep.Run == (await redis.LookAsync()).Identity.Run;

    /// <summary>Does the next page. A page that is done twice changes nothing.</summary>
    public Task<SweepProgress> RunAsync(DepartureState state, SweepProgress sweep, CancellationToken stopping) =>
        sweep.Steps[0].Kind switch
        {
            SweepKind.Correct => CorrectAsync(state, sweep),
            SweepKind.List => ListAsync(state, sweep, stopping),
            SweepKind.Scan => ScanAsync(state, sweep, stopping),
            SweepKind.Count => CountLeftAsync(state, sweep, stopping),
        };

    private static int CountLost(CopyState[]? copies) => copies?.Count(copy => copy == CopyState.Lost) ?? 0;

    private async Task<SweepProgress> CorrectAsync(DepartureState state, SweepProgress sweep)
    {
        var database = sweep.Steps[0].Part;
        var page = await redis.ListAsync(database, sweep.Cursor);
        var keys = page.Names.Select(name => Databases.KeyOf(database, name)).Where(key => store.Supports(key, Need.Key));
        return (await CopyAsync(state, sweep, keys)).Sweep.After(page.Cursor);
    }

    private async Task<SweepProgress> ListAsync(DepartureState state, SweepProgress sweep, CancellationToken stopping)
    {
        var count = sweep.Steps[0] with { Kind = SweepKind.Count };
        var page = await store.Capabilities.Listing!.ListAsync(count.Part, sweep.Cursor, KeysPerPage, stopping);
        page.Result.ThrowIfFailed();
        var needsCount = page.Unlisted > 0 || (state.IsForwarding && sweep.Epoch > 0);
        sweep = (await CopyAsync(state, sweep, page.Keys.Select(listed => listed.Key))).Sweep with
        {
            Seen = sweep.Seen + page.Keys.Count + page.Unlisted,
            Steps = !needsCount || sweep.Steps.Contains(count) ? sweep.Steps : [.. sweep.Steps, count],
        };
        return sweep.After(page.Cursor);
    }

    private async Task<SweepProgress> ScanAsync(DepartureState state, SweepProgress sweep, CancellationToken stopping)
    {
        var (result, all, cursor) = await store.Capabilities.TableScan!.ScanAsync(sweep.Steps[0].Part, sweep.Cursor, stopping);
        result.ThrowIfFailed();
        var keys = all.Where(key => Databases.DatabaseOf(key.Utf8.Span) is not null).ToList();
        var (copied, live) = await CopyAsync(state, sweep, keys); // a scan finds dead rows too
        return copied.After(cursor) with { Seen = sweep.Seen + live };
    }

    private async Task<SweepProgress> CountLeftAsync(DepartureState state, SweepProgress sweep, CancellationToken stopping)
    {
        var (database, isLeftover) = (sweep.Steps[0].Part, state.Phase == DeparturePhase.Leftover);
        var page = await store.Capabilities.SealedExport!.ExportAsync(database, sweep.Cursor, stopping);
        page.Result.ThrowIfFailed();
        var copied = await ledger.FindAsync(database, page.Entries.Select(entry => entry.Name), state.IsForwarding, sweep.Epoch);
        if (copied is null && isLeftover)
        {
            return sweep.After(page.Cursor) with
            {
                Seen = sweep.Seen + page.Entries.Count,
                Lost = sweep.Lost + page.Entries.Count,
                HasLostLedger = sweep.HasLostLedger || page.Entries.Count > 0,
            };
        }

        var ends = page
            .Entries.Where((_, index) => copied?[index] is null or CopyState.Uncopied)
            .Select(entry => entry.EndsAtMs)
            .ToList();
        return sweep.After(page.Cursor) with
        {
            Seen = sweep.Seen + (CanList && !isLeftover ? 0 : page.Entries.Count),
            Lost = sweep.Lost + CountLost(copied),
            Left = sweep.Left + ends.Count,
            LeftWithoutTtl = sweep.LeftWithoutTtl + ends.Count(end => end == 0),
            LeftUntilMs = ends.Append(sweep.LeftUntilMs).Max(),
        };
    }

    private async Task<(SweepProgress Sweep, long Live)> CopyAsync(
        DepartureState state,
        SweepProgress sweep,
        IEnumerable<SessionKey> keys
    )
    {
        if (!state.IsForwarding)
        {
            var hasDamage = sweep.HasDamage;
            var (live, foreign) = await courier.MirrorAsync(keys, queue.NoteChanged, damaged: (_, _) => hasDamage = true);
            return (sweep with { Foreign = sweep.Foreign + foreign, HasDamage = hasDamage }, live);
        }

        var held = await courier.HandOverAsync(keys);

        // A store that is scanned has no step for counting.
        if (sweep is { Epoch: > 0, Steps: [{ Kind: SweepKind.Scan }, ..] })
        {
            foreach (var names in held.GroupBy(key => Databases.DatabaseOf(key.Utf8.Span)!.Value, SealedEntry.NameOf))
            {
                var copies = await ledger.FindAsync(names.Key, names, isHandedOver: true, sweep.Epoch);
                sweep = sweep with { Lost = sweep.Lost + CountLost(copies) };
            }
        }

        return (sweep, held.Count);
    }
}
