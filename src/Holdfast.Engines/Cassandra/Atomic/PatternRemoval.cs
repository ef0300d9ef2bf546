using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Removes the patterns that no instance has, unless they have live entries.</summary>
/// <remarks>
/// A pattern without entries first begins to leave, which stops new ones. When all instances know that, the table is searched again for one
/// that came in between. If there is one, the pattern comes back.
/// </remarks>
internal sealed class PatternRemoval(
    PatternTable table,
    AtomicTable rows,
    AtomicEntries entries,
    TimeSpan deadline,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>A search reads the table, and may take only this share of the time.</summary>
    private const int RestFactor = 100;

    private long _restsUntilMs;
    private volatile HashSet<string> _refused = [];

    /// <summary>The patterns for which the last search has found an entry.</summary>
    public IReadOnlySet<string> Refused => _refused;

    /// <summary>Never fails.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Begins the next step, if one is due. Call it from one thread at a time.</summary>
    /// <param name="latest">The latest view. It may change during a search.</param>
    public void Follow(Func<PatternView> latest, CancellationToken closing)
    {
        if (Running.IsCompleted && NowMs >= _restsUntilMs && latest().ToRemoveAt(NowMs).Any())
        {
            Running = RunAsync(latest, closing);
        }
    }

    private async Task RunAsync(Func<PatternView> latest, CancellationToken closing)
    {
        long beganMs = NowMs;
        try
        {
            PatternView view = latest();
            HashSet<string> refused = [];
            foreach (
                PatternState state in view.ToRemoveAt(beganMs).Where(state => !state.IsLeaving || state.IsKnownToAllAt(beganMs))
            )
            {
                bool IsStillDue() =>
                    latest().ToRemoveAt(NowMs).Any(now => (now.Pattern, now.SinceMs) == (state.Pattern, state.SinceMs));

                bool hasEntry = await HasEntryAsync(view, state, IsStillDue, closing);
                if (hasEntry)
                {
                    refused.Add(state.Pattern);
                }

                if (IsStillDue())
                {
                    await AdvanceAsync(state, hasEntry, closing);
                }
            }

            _refused = refused;
        }
        catch (Exception failure) when (!closing.IsCancellationRequested)
        {
            logger.PatternNotRemoved(failure is ClusterFailedException ? failure.Message : failure.GetType().Name);
        }
        catch (Exception)
        {
            // The store is closing.
        }

        _restsUntilMs = NowMs + Math.Max(PatternState.NoticeMs, RestFactor * (NowMs - beganMs));
    }

    /// <summary>A row that only hides an older entry of Kask's table is deleted with that entry, while its key is still atomic.</summary>
    private async Task<bool> HasEntryAsync(PatternView view, PatternState state, Func<bool> isStillDue, CancellationToken closing)
    {
        await foreach (List<RowHead> page in rows.ReadAllAsync(closing))
        {
            foreach (RowHead row in page.Where(row => row.Decides(NowMs) && DependsOn(view, state, row.Key)))
            {
                if (row.IsLiveIn(database: 0, NowMs) || state.IsLeaving || !isStillDue())
                {
                    return true;
                }

                WriteResult deleted = await entries.ApplyAsync(new(ChangeKind.Delete, row.Key, Condition.Absent), closing);
                if (deleted.Status != StoreStatus.Ok)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static bool DependsOn(PatternView view, PatternState state, SessionKey key) =>
        Databases.DatabaseOf(key.Utf8.Span) == 0 && view.DependsOn(state, Databases.NameOf(key).Span);

    private async Task AdvanceAsync(PatternState state, bool hasEntry, CancellationToken closing)
    {
        long knownAtMs = NowMs + PatternState.NoticeMsFor(deadline);
        if (state.IsLeaving && hasEntry)
        {
            await table.SetAsync(PatternState.KnownAt(knownAtMs, state.Pattern, isLeaving: false), closing);
        }
        else if (state.IsLeaving)
        {
            await table.RemoveAsync(state.Pattern, closing);
            logger.PatternRemoved(state.Pattern);
        }
        else if (!hasEntry)
        {
            await table.SetAsync(PatternState.KnownAt(knownAtMs, state.Pattern, isLeaving: true), closing);
        }
    }
}
