using Holdfast.Postgres.Hosts;
using Holdfast.Postgres.Requests;
using Holdfast.Sessions;

namespace Holdfast.Postgres.Standbys;

/// <summary>Answers the reads that wait for the primary, if the <see cref="StandbyRule"/> allows it. It never fails one.</summary>
internal sealed class StandbyReader(HostWatch hosts, StandbyWatch watch, ReadStatement statement, StoreMetrics metrics, TimeProvider time) : ISender<Read>
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_replayPause = TimeSpan.FromMilliseconds(2);

    /// <summary>For the last host's answer, and for a replay. The WAL may end inside a record, and then only a new primary helps.</summary>
    private static readonly TimeSpan s_stepTimeout = TimeSpan.FromMilliseconds(200);

    public async Task SendAsync(List<Read> batch)
    {
        while (!hosts.Stopping.IsCancellationRequested && watch.FindObstacle() is null && batch.FindAll(read => !read.Task.IsCompleted) is [_, ..] waiting)
        {
            (int primaryHost, HostAnswer? primary) = hosts.LastPrimary;
            WalPosition?[] positions = await AskAllAsync(primary!).ConfigureAwait(false);
            if (StandbyRule.Choose(positions, primary!) is { } host
                && await HasReplayedAsync(watch.Links[host], positions[host]!).ConfigureAwait(false)
                && await TryReadAsync(waiting, positions, host, primaryHost).ConfigureAwait(false))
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
        Task<WalPosition?>[] questions = [.. watch.Links.Select(link => link.AskPositionAsync(enough.Token))];
        while (Array.FindAll(questions, question => !question.IsCompleted) is [_, _, ..] open)
        {
            await Task.WhenAny(open).ConfigureAwait(false);
        }

        if (StandbyRule.Choose(Answers(), primary) is null)
        {
            await ((Task)Task.WhenAll(questions)).WaitAsync(s_stepTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await enough.CancelAsync().ConfigureAwait(false);
        return Answers();

        WalPosition?[] Answers() => Array.ConvertAll(questions, question => question is { IsCompleted: true, Result: var answer } ? answer : null);
    }

    private async Task<bool> HasReplayedAsync(StandbyLink link, WalPosition first)
    {
        (WalPosition? last, TimeSpan deadline) = (first, hosts.Now + s_stepTimeout);
        while (last?.Replayed < first.End && hosts.Now < deadline)
        {
            await Task.Delay(s_replayPause, time).ConfigureAwait(false);
            last = await link.AskPositionAsync(hosts.Stopping).ConfigureAwait(false);
        }

        return last?.StartedAt == first.StartedAt && last.Replayed >= first.End;
    }

    /// <summary>Reads into copies of the requests, because the primary may answer them at the same time.</summary>
    private async Task<bool> TryReadAsync(List<Read> batch, WalPosition?[] positions, int host, int primaryHost)
    {
        (StandbyLink link, List<Read> copies) = (watch.Links[host], batch.ConvertAll(read => read.Copy()));
        ReadTarget target = new(positions[host]!.StartedAt, s_stepTimeout);
        if (!await link.TryRunAsync(connection => statement.RunAsync(connection, target, copies), hosts.Stopping).ConfigureAwait(false))
        {
            return false;
        }

        WalPosition? seen = await link.AskPositionAsync(hosts.Stopping).ConfigureAwait(false);
        bool mayBeLost = seen?.StartedAt != target.StartedAt || !StandbyRule.SurvivesFailover(positions, primaryHost, seen);
        foreach ((Read read, Read copy) in batch.Zip(copies))
        {
            copy.Complete(WriteResult.Ok);
            Snapshot found = await copy.Task.ConfigureAwait(false);
            Entry?[] entries = Array.ConvertAll(found.Entries, entry => entry is { } live ? live with { MayBeLost = mayBeLost } : entry);
            if (found.Result.Status == StoreStatus.Ok && read.TrySetResult(found with { Entries = entries }))
            {
                metrics.CountStandbyRead();
            }
        }

        return true;
    }
}
