using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres.Standbys;

/// <summary>Answers the reads that wait for the primary, if the <see cref="StandbyRule"/> allows it. It never fails one.</summary>
internal sealed class StandbyReader(HostWatch hosts, StandbyWatch watch, StoreMetrics metrics, TimeProvider time) : ISender<Read>
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(20);

    /// <summary>For the last host's answer, and for a replay. A replay may never reach its target, and then only a new primary helps.</summary>
    private static readonly TimeSpan s_stepTimeout = TimeSpan.FromMilliseconds(200);

    public long LastAnswerMs { get; private set; }

    public async Task SendAsync(List<Read> batch)
    {
        while (
            !hosts.Stopping.IsCancellationRequested
            && hosts.ReadsStandbys
            && watch.FindObstacle() is null
            && batch.FindAll(read => !read.Task.IsCompleted) is [_, ..] waiting
        )
        {
            (int primaryHost, HostAnswer? primary) = hosts.LastPrimary;
            WalPosition?[] positions = await AskAllAsync(primary!).ConfigureAwait(false);
            if (
                watch.Choose(positions, primary!) is { } host
                && await TryAnswerAsync(waiting, positions, host, (primaryHost, primary!)).ConfigureAwait(false)
            )
            {
                return;
            }

            await Task.Delay(s_retryPause, time).ConfigureAwait(false);
        }
    }

    /// <summary>Returns as soon as the answers are enough for the rule.</summary>
    private async Task<WalPosition?[]> AskAllAsync(HostAnswer primary)
    {
        using CancellationTokenSource enough = new();
        Task<WalPosition?>[] questions =
        [
            .. watch.Links.Select(async link => (await link.AskPositionAsync(enough.Token).ConfigureAwait(false)).Position),
        ];
        while (Array.FindAll(questions, question => !question.IsCompleted) is [_, _, ..] open)
        {
            await Task.WhenAny(open).ConfigureAwait(false);
        }

        if (watch.Choose(Answers(), primary) is null)
        {
            await WaitBrieflyAsync(questions).ConfigureAwait(false);
        }

        await enough.CancelAsync().ConfigureAwait(false);
        return Answers();

        WalPosition?[] Answers() => Array.ConvertAll(questions, ResultOf);
    }

    private async Task<bool> TryAnswerAsync(
        List<Read> batch,
        WalPosition?[] positions,
        int chosen,
        (int Host, HostAnswer Answer) primary
    )
    {
        // An entry that every standby shows survives any promotion.
        Task<Snapshot[]?>[] others =
        [
            .. from host in Enumerable.Range(0, positions.Length)
            where host != chosen && host != primary.Host
            select TryReadAsync(batch, host, positions, primary.Answer, withValues: false),
        ];
        if (await TryReadAsync(batch, chosen, positions, primary.Answer, withValues: true).ConfigureAwait(false) is not { } found)
        {
            return false;
        }

        await WaitBrieflyAsync(others).ConfigureAwait(false);
        LastAnswerMs = hosts.NowMs;
        foreach ((int place, Snapshot snapshot) in found.Index())
        {
            Entry?[] entries =
            [
                .. snapshot.Entries.Select(
                    (entry, index) =>
                        entry is { } live
                            ? live with
                            {
                                MayBeLost = !Array.TrueForAll(others, other => Shows(ResultOf(other)?[place], index, live)),
                            }
                            : entry
                ),
            ];
            if (snapshot.Result.Status == StoreStatus.Ok && batch[place].TrySetResult(snapshot with { Entries = entries }))
            {
                metrics.CountStandbyRead();
            }
        }

        return true;
    }

    /// <summary>Reads into copies of the requests, because the primary may answer them at the same time.</summary>
    private async Task<Snapshot[]?> TryReadAsync(
        List<Read> batch,
        int host,
        WalPosition?[] positions,
        HostAnswer primary,
        bool withValues
    )
    {
        List<Read> copies = batch.ConvertAll(read => read.Copy(withValues));
        if (
            positions[host] is null
            || await watch.ReadAsync(host, copies, positions, primary, s_stepTimeout).ConfigureAwait(false) is not null
        )
        {
            return null;
        }

        copies.ForEach(copy => copy.Complete(WriteResult.Ok));
        return await Task.WhenAll(copies.Select(copy => copy.Task)).ConfigureAwait(false);
    }

    private async Task WaitBrieflyAsync(IEnumerable<Task> tasks) =>
        await Task.WhenAll(tasks).WaitAsync(s_stepTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static T? ResultOf<T>(Task<T?> task) => task is { IsCompleted: true, Result: var result } ? result : default;

    private static bool Shows(Snapshot? snapshot, int index, Entry entry) =>
        snapshot?.Entries.ElementAtOrDefault(index) is { } shown
        && (shown.Version, shown.EndsAtMs) == (entry.Version, entry.EndsAtMs);
}
