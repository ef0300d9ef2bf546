using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.Cluster;

namespace Holdfast.Acceptance.RealNodes.Wikimedia;

/// <summary>Wikimedia's two outages, and the loss of all quorums. Each ends with a cluster that is well again.</summary>
internal sealed partial class Outages(WikimediaCluster cluster, WikiTraffic traffic, Findings findings, KaskPod pod)
{
    private const int SmallDiskMegabytes = 130;
    private const double MostAttemptsPerWrite = 1.5;

    /// <summary>A request that fails "at once" takes no longer than one that a busy node serves.</summary>
    private const double QuickFailureMs = 50;

    private static readonly TimeSpan s_waitsForQuorum = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(1);

    private RealCluster Real => cluster.Real;

    /// <summary>2023: a node restarts, accepts clients, and cannot reach its peers.</summary>
    public async Task BlindNodeAsync(RealKask kask)
    {
        var (ofKask, ofHoldfast) = await VisitBothAsync(kask, PlayAsync());
        findings.CheckAllRight(
            FormattableString.Invariant(
                $"With a blind node, which failed {ofKask.Count(answer => answer.HasFailed):N0} requests of Kask"
            ),
            ofHoldfast
        );

        async Task PlayAsync()
        {
            await new RealFaults(Real, instance: null).PlayAsync(Scene.All.Single(scene => scene.Name == "blind"));
            await RecoverAsync();
        }
    }

    /// <summary>Two nodes of each data centre stop. Kask keeps asking the third, so its first success dates the recovery.</summary>
    public async Task NoQuorumAsync(RealKask kask)
    {
        var stopped = Real.Nodes.Where(node => !node.Name.EndsWith("-1", StringComparison.Ordinal)).ToList();
        var (lostAt, restartedAt) = (TimeSpan.Zero, TimeSpan.Zero);
        var (ofKask, ofHoldfast) = await VisitBothAsync(kask, PlayAsync());

        var (kaskMs, holdfastMs) = (MedianOfLateFailures(ofKask), MedianOfLateFailures(ofHoldfast));
        findings.Check(
            holdfastMs <= QuickFailureMs,
            $"After ten seconds without a quorum, a request failed in {holdfastMs:N1} ms, and one of Kask in {kaskMs:N1} ms (medians)."
        );
        var recoveredAt = ofKask.Where(answer => answer.Began > restartedAt && answer.IsRight).Min(answer => answer.Began);
        var lag = ofHoldfast.Where(answer => answer.HasFailed).Max(answer => answer.Began) - recoveredAt;
        findings.Check(
            lag <= s_recovery,
            $"Holdfast's last failed request began {lag.TotalSeconds:N2} s after Kask's first served one."
        );

        async Task PlayAsync()
        {
            await Task.WhenAll(stopped.Select(node => node.EndAsync(HoldfastProcess.SigTerm)));
            lostAt = RunClock.Now;
            await RunClock.WaitAsync(20);
            restartedAt = RunClock.Now;
            stopped.ForEach(node => node.Start());
            await RecoverAsync();
        }

        double MedianOfLateFailures(WikiAnswer[] answers)
        {
            var late = answers
                .Where(answer => answer.HasFailed && answer.Began > lostAt + s_waitsForQuorum && answer.Began < restartedAt)
                .ToList();
            return late.Select(answer => answer.Milliseconds).Order().ElementAt(late.Count / 2);
        }
    }

    /// <summary>2025: one wiki rewrites its sessions until the disks are full, and the nodes stall.</summary>
    public async Task FullDisksAsync()
    {
        await cluster.ResizeDisksAsync(SmallDiskMegabytes);
        findings.CheckAllRight("While the disks filled", await traffic.RunAwayAsync(pod.Sessions, RunClock.WaitAsync(15)));
        var heaviest = WrittenBytes().Matches(await ReadAsync("metrics")).MaxBy(ValueOf)?.Groups[1].Value;
        findings.Check(
            heaviest == WikiTraffic.RunawayPrefix,
            $"The metrics named {heaviest} as the prefix with the most written bytes."
        );
        var namesGuardrail = (await ReadAsync("admin/status")).Contains("guardrail", StringComparison.Ordinal);
        findings.Check(
            namesGuardrail,
            $"The status {(namesGuardrail ? "said" : "did not say")} that no guardrail watches the disks."
        );

        await Eventually.TrueAsync(
            async () =>
                Array.TrueForAll(await traffic.RunAwayAsync(pod.Sessions, RunClock.WaitAsync(5)), answer => answer.HasFailed),
            "nodes that take no write"
        );
        await MeasureStallAsync();

        await cluster.ResizeDisksAsync(WikimediaCluster.RoomyDiskMegabytes);
        await Task.WhenAll(Real.Nodes.Select(node => node.EndAsync(HoldfastProcess.SigKill)));
        Real.Nodes.ToList().ForEach(node => node.Start());
        await RecoverAsync();
        findings.CheckAllRight("With larger disks", await traffic.VisitAsync(pod.Sessions, RunClock.WaitAsync(10)));
    }

    private static double ValueOf(Match series) => double.Parse(series.Groups[^1].Value, CultureInfo.InvariantCulture);

    private async Task MeasureStallAsync()
    {
        await RunClock.WaitAsync(3); // until the attempts of earlier requests have timed out, and are counted
        var (before, errorsBefore) = (await cluster.CountAsync(), await CountErrorsAsync());
        var answers = await traffic.RunAwayAsync(pod.Sessions, RunClock.WaitAsync(30));
        await RunClock.WaitAsync(3);
        var attempts = (double)((await cluster.CountAsync()).Writes - before.Writes) / answers.Length;
        var (failed, counted) = (answers.Count(answer => answer.HasFailed), await CountErrorsAsync() - errorsBefore);

        findings.Check(
            attempts <= MostAttemptsPerWrite,
            $"With full disks, the nodes got {attempts:N2} writes for each request."
        );
        findings.Check(
            counted >= failed && failed > 0,
            $"Of {failed} requests that failed then, their page's query counted {counted}."
        );
    }

    private async Task<double> CountErrorsAsync() => Errors().Matches(await ReadAsync("metrics")).Sum(ValueOf);

    private async Task<string> ReadAsync(string path)
    {
        using HttpClient http = new();
        return await http.GetStringAsync(new Uri(pod.Admin, path));
    }

    private async Task<(WikiAnswer[] OfKask, WikiAnswer[] OfHoldfast)> VisitBothAsync(RealKask kask, Task happening)
    {
        var ofKask = traffic.VisitAsync(kask.Sessions, happening);
        var ofHoldfast = await traffic.VisitAsync(pod.Sessions, happening);
        return (await ofKask, ofHoldfast);
    }

    private async Task RecoverAsync()
    {
        await Real.BecomeWellAsync();
        await Eventually.TrueAsync(() => CoordinatorStates.AllUpAsync(pod.Root), "a pod with every coordinator in service");
    }

    [GeneratedRegex("""\nholdfast_prefix_written_bytes_total\{prefix="([^"]*)"\} (\S+)""")]
    private static partial Regex WrittenBytes();

    [GeneratedRegex("""\nhttp_request_duration_seconds_count\{code="5..",method="\w+"\} (\S+)""")]
    private static partial Regex Errors();
}
