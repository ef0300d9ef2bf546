using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>
/// Sessions in a cluster: Holdfast beside a service built as Kask is built, on the same nodes at the same time. First as fast as
/// they go, then both at one fixed rate.
/// </summary>
internal static class ClusterRounds
{
    private const int Nodes = 3;

    /// <summary>Of the slower one's full rate: where a service is operated.</summary>
    private const double FixedShare = 0.5;

    public static async Task RunAsync(ComparisonRun run)
    {
        if (!File.Exists(ClusterStarter.PeerProgram(run.Repository)))
        {
            throw new InvalidOperationException("The Go peer is not built. Install golang-go and golang-github-gocql-gocql-dev.");
        }

        var settings = run.Settings(rounds: 10, seconds: 1.5);
        await run.SaveAsync("cassandra-found", await MeasureAsync(run, settings, Operation.GetHit));
        await run.SaveAsync("cassandra-absent", await MeasureAsync(run, settings, Operation.GetMiss));
        await run.SaveAsync("cassandra-writes", await MeasureAsync(run, settings, Operation.Post));
    }

    private static async Task<Document> MeasureAsync(ComparisonRun run, RunSettings settings, Operation operation)
    {
        await using var lab = await LabNodes.StartAsync(run.Repository, run.Folder, Nodes);
        var starter = new ClusterStarter(run.Repository, run.Folder, run.Builds[0], lab);
        await using var holdfast = await starter.HoldfastAsync(ClusterStarter.HoldfastName);
        await using var peer = await starter.PeerAsync();
        await using var twin = await starter.HoldfastAsync(ClusterStarter.HoldfastTwinName);
        Generator.Fill(holdfast, run.Sessions);
        Contestant[] all = [holdfast, peer, twin];

        var before = lab.ProcessorTime;
        var full = PairedRounds.Measure(all, settings, Generator.Of(run.Sessions, operation));
        var nodes = lab.ProcessorTime - before;
        var slower = Math.Min(Rate(full, ClusterStarter.HoldfastName), Rate(full, ClusterStarter.PeerName));
        var rate = Math.Floor(slower * FixedShare / 100) * 100;
        var same = PairedRounds.Measure(all, settings, Generator.Of(run.Sessions, operation, rate: rate));

        var document = new Document(Title(operation), Machine.Describe(TimeProvider.System), Method(run, settings, operation));
        document.Figures("As fast as they go", full);
        Compare(document, full);
        document.Figures($"Both at {rate:N0} requests/s", same);
        Compare(document, same);
        document.Paragraph($"At full load the simulated nodes used {nodes.TotalSeconds:F0} s of processor time "
            + $"and the contestants {all.Sum(one => full[one.Name].Sum(sample => sample.Processor.TotalSeconds)):F0} s. "
            + "So the nodes limit the rate of both contestants.");
        return document;
    }

    private static void Compare(Document document, PairedRounds rounds)
    {
        const string us = ClusterStarter.HoldfastName, twin = ClusterStarter.HoldfastTwinName, peer = ClusterStarter.PeerName;
        document.BeginIntervals();
        document.Interval("Holdfast / Go peer, CPU a request", rounds.Interval(us, s => s.ProcessorUs, peer));
        document.Interval("Holdfast / Go peer, requests/s", rounds.Interval(us, s => s.Rate, peer));
        document.Interval("Holdfast / Go peer, p99", rounds.Interval(us, s => s.P99Ms, peer));
        document.Interval("Holdfast / Go peer, p50", rounds.Interval(us, s => s.P50Ms, peer));
        document.Interval("A/A: Holdfast / Holdfast, CPU a request", rounds.Interval(us, s => s.ProcessorUs, twin));
        document.Interval("A/A: Holdfast / Holdfast, requests/s", rounds.Interval(us, s => s.Rate, twin));
        document.Interval("A/A: Holdfast / Holdfast, p99", rounds.Interval(us, s => s.P99Ms, twin));
    }

    private static double Rate(PairedRounds rounds, string name) => rounds.Figures(name, sample => sample.Rate).Median;

    private static string Title(Operation operation) => "Sessions in a cluster: " + operation switch
    {
        Operation.GetHit => "GET, found",
        Operation.GetMiss => "GET, not found",
        _ => "POST",
    };

    private static string Method(ComparisonRun run, RunSettings settings, Operation operation) =>
        $"{(operation == Operation.Post ? "POST with a TTL of one day" : "GET")} on 32 connections that stay open; "
        + $"{run.Sessions.ValueBytes} B values, {run.Sessions.Count:N0} keys drawn evenly; {Nodes} nodes of the lab in one "
        + "process, one data centre, replication 3, LOCAL_QUORUM. Holdfast uses native protocol v5. The peer uses v4, because gocql has no v5. "
        + $"{settings.Rounds} rounds of {settings.RoundLength.TotalSeconds:0.#} s a contestant after a warm-up, in turn, the order "
        + "changing from round to round, all up throughout; every answer's status, length and value is checked. Processor time is the "
        + "service's own, by the kernel (`/proc/PID/stat`). Figures are medians over rounds; ratios are taken within a round, and their "
        + "interval is Student's on their logarithms. Holdfast runs twice: the ratio of the two is the noise. Holdfast has health, "
        + "routing and all metrics on. The peer (`bench/peers/gocql-http`) has no metrics, unlike Kask. At the "
        + "fixed rate a latency counts from the moment its request was due.";
}
