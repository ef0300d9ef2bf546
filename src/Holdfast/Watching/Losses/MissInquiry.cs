using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Watching.History;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Losses;

/// <summary>Asks the storage why watched sessions are missing, and whether others are missing too. Use it from one thread.</summary>
internal sealed class MissInquiry(IEntryStore store, KeyHistory history, FlushHistory flushes)
{
    /// <summary>Holdfast looks for the other sessions once so many have vanished in a minute, and at least this share.</summary>
    private const int MinVanished = 2;

    /// <summary>Below it, a large site would look all day, because logouts through other programs leave no record.</summary>
    private const double MinVanishedShare = 0.02;

    private long _lastOtherWriterMs;

    /// <summary>The work of one second.</summary>
    /// <param name="hasOtherWriter">True while a logout can leave no record.</param>
    /// <exception cref="StoreFailedException">The storage has failed. The next call asks again.</exception>
    public async Task RunAsync(List<WatchedSession> sessions, bool hasOtherWriter, CancellationToken cancellationToken)
    {
        _lastOtherWriterMs = hasOtherWriter ? store.NowMs : _lastOtherWriterMs;
        await ExplainAsync(sessions, cancellationToken);
        await CheckAsync(sessions, cancellationToken);
    }

    private async Task ExplainAsync(List<WatchedSession> sessions, CancellationToken cancellationToken)
    {
        var dueMs = store.NowMs - UnexpectedMiss.RecordDelayMs;
        var missed = sessions.Where(one => one.Miss?.AtMs <= dueMs).Take(history.LookupsPerSecond).ToList();
        if (missed.Count == 0 || await IsBeingTruncatedAsync(cancellationToken))
        {
            return;
        }

        await flushes.RefreshAsync(cancellationToken);
        var ends = await history.ReadEndsAsync(missed.ConvertAll(one => one.Key), cancellationToken);
        foreach (var (session, end) in missed.Zip(ends))
        {
            session.Explain(session.Miss!.Explain(end, flushes.LastOf(session.Shape.Database), _lastOtherWriterMs));
        }
    }

    /// <summary>A user misses a session once, at one of the instances. So after some have vanished, this instance reads the rest.</summary>
    private async Task CheckAsync(List<WatchedSession> sessions, CancellationToken cancellationToken)
    {
        var nowMs = store.NowMs;
        var recent = sessions.FindAll(one => nowMs - one.LastUseMs <= Spans.InUseMs);
        var vanished = recent.Count(one => one.Loss is { HasVanished: true } loss && nowMs - loss.AtMs <= Spans.MinuteMs);
        if (vanished < Math.Max(MinVanished, MinVanishedShare * recent.Count))
        {
            return;
        }

        var due = recent
            .Where(one => one.IsLive && nowMs - one.CheckedAtMs > Spans.MinuteMs)
            .Take(history.LookupsPerSecond)
            .ToList();
        if (due.Count == 0)
        {
            return;
        }

        // A damaged entry counts as stored, or each check would ask for it.
        var found = await Damage.ReadAroundAsync(
            [.. due.Select(one => one.Key)],
            keys => LookForAsync(keys, cancellationToken),
            substitute: () => true
        );
        foreach (var (session, isStored) in due.Zip(found))
        {
            session.NoteCheck(isStored, nowMs);
        }
    }

    /// <summary>Returns for each key whether it has an entry, even an expired one.</summary>
    private async Task<bool[]> LookForAsync(SessionKey[] keys, CancellationToken cancellationToken)
    {
        var read = await new RecordStore(store).ReadEntriesAsync(keys, withValues: false, cancellationToken);
        read.Result.ThrowIfFailed();
        return [.. read.Entries.Select((entry, index) => entry is not null || read.Expired?[index] is not null)];
    }

    /// <summary>A truncation can take long, and gets its record only afterwards.</summary>
    private async Task<bool> IsBeingTruncatedAsync(CancellationToken cancellationToken) =>
        store.Capabilities.Truncation is { } truncation
        && await truncation.WasTruncatedWithinAsync(TimeSpan.FromMilliseconds(UnexpectedMiss.RecordDelayMs), cancellationToken)
            is not false;
}
