using System.Text.RegularExpressions;
using Holdfast.Acceptance.RealNodes.Wikimedia;
using Holdfast.Engines.Cassandra.Tests;
using Xunit;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>
/// This folder: the program on real Cassandra nodes. Requests have the real deadline, so this test needs the machine for itself, and only
/// <c>tests/real-cassandra</c> runs it.
/// </summary>
[Trait(TestRun.Trait, TestRun.Long)]
[Trait(TestRun.Needs, TestRun.RealNodes)]
public sealed partial class RealNodesTests
{
    [Fact]
    public async Task Holdfast_keeps_its_promises_in_every_scene()
    {
        RunOptions? options = RunOptions.FromEnvironment();
        Assert.SkipWhen(options is null, "tests/real-cassandra runs this test");
        RunReport report = new(options);
        try
        {
            if (options.Steps.Any(step => step != ReplaceKaskScene.Name))
            {
                await UseOneClusterAsync(options with { Steps = [.. options.Steps.Except([ReplaceKaskScene.Name])] }, report);
            }

            if (options.Steps.Contains(ReplaceKaskScene.Name))
            {
                await ReplaceKaskScene.PlayAsync(options, report);
            }
        }
        finally
        {
            report.Save();
        }

        Assert.True(report.Problems.Count == 0, string.Join('\n', report.Problems));
    }

    /// <summary>The contract suite and the scenes of <see cref="Scene.All"/> share their nodes.</summary>
    private static async Task UseOneClusterAsync(RunOptions options, RunReport report)
    {
        using RealCluster cluster = new(options);
        RunClock.Say($"starting {cluster.Nodes.Count} nodes");
        await cluster.StartAsync();
        string nodes = options.HasTwoDataCenters ? "six nodes in two data centres" : "three nodes";
        string security = options.IsSecure ? "with password and TLS" : "without password or TLS";
        report.Note($"{cluster.Nodes[0].Versions}, {nodes}, {security}, on {Environment.ProcessorCount} processors.");
        if (options.Steps.Contains("contract"))
        {
            await RunContractAsync(options, cluster, report);
        }

        await PlayScenesAsync(options, cluster, report);
    }

    private static async Task RunContractAsync(RunOptions options, RealCluster cluster, RunReport report)
    {
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        var result = await ForeignProgram.RunAsync(
            options.Work,
            Path.Combine(AppContext.BaseDirectory, "EndToEnd"),
            ["--filter-class", $"{typeof(RealCassandraContractTests).Namespace}.Real*", "--progress", "off", "--no-ansi"],
            patience.Token,
            RealCassandra.Variables(cluster.Client)
        );
        Assert.NotNull(result);
        (bool succeeded, string printed) = result.Value;
        await File.WriteAllTextAsync(Path.Combine(options.Work, "contract.log"), printed, patience.Token);
        IEnumerable<string> counts = Count().Matches(printed).Select(count => $"{count.Groups[2]} {count.Groups[1]}");
        report.Note($"The contract suite: {string.Join(", ", counts)}.");
        if (!succeeded)
        {
            report.Fail("the contract suite", [printed]);
        }
    }

    private static async Task PlayScenesAsync(RunOptions options, RealCluster cluster, RunReport report)
    {
        Scene[] scenes = [.. Scene.All.Where(scene => options.Steps.Contains(scene.Name))];
        Assert.Empty(options.Steps.Except(["contract", .. scenes.Select(scene => scene.Name)]));
        if (scenes.Length == 0)
        {
            return;
        }

        await using RealSite site = new(options, cluster, report);
        await site.StartAsync();
        foreach (Scene scene in scenes)
        {
            RunClock.Say(scene.Title);
            await site.PlayAsync(scene);
            if (scene.Plan.Faults.Count == 0)
            {
                await site.MeasureWritesAsync();
            }
        }
    }

    [GeneratedRegex(@"(succeeded|failed|skipped): (\d+)")]
    private static partial Regex Count();
}
