using Holdfast.Sessions;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cassandra.Atomic;

/// <summary>Removes the patterns that no instance has, unless they have live entries.</summary>
/// <remarks>
/// A pattern without entries first begins to leave, which stops new ones. When all instances know that, the table is searched again for one
/// that came in between.
/// </remarks>
internal sealed class PatternRemoval(
    PatternTable table,
    AtomicTable entries,
    PatternMatcher matches,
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
        if (Running.IsCompleted && NowMs >= _restsUntilMs && latest().Unwanted.Any())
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
            foreach (PatternState state in view.Unwanted.Where(state => !state.IsLeaving || state.IsKnownToAllAt(beganMs)))
            {
                if (await HasEntryAsync(view, state, closing))
                {
                    refused.Add(state.Pattern);
                }
                else if (latest().Unwanted.Any(now => (now.Pattern, now.SinceMs) == (state.Pattern, state.SinceMs)))
                {
                    await AdvanceAsync(state, closing);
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

    private async Task<bool> HasEntryAsync(PatternView view, PatternState state, CancellationToken closing)
    {
        await foreach (List<RowHead> page in entries.ReadAllAsync(closing))
        {
            if (page.Exists(row => row.Decides(NowMs) && DependsOn(view, state, row.Key)))
            {
                return true;
            }
        }

        return false;
    }

    private bool DependsOn(PatternView view, PatternState state, SessionKey key) =>
        Databases.DatabaseOf(key.Utf8.Span) == 0 && view.DependsOn(state, Databases.NameOf(key).Span, matches);

    private async Task AdvanceAsync(PatternState state, CancellationToken closing)
    {
        if (state.IsLeaving)
        {
            await table.RemoveAsync(state.Pattern, closing);
            logger.PatternRemoved(state.Pattern);
        }
        else
        {
            await table.SetAsync(new PatternState(state.Pattern, IsLeaving: true, NowMs), closing);
        }
    }
}
