using Holdfast.Acceptance.Cluster;
using Xunit;

namespace Holdfast.Acceptance.MediaWiki;

/// <summary>The real client: Debian's MediaWiki keeps its sessions in the store and notices nothing.</summary>
public sealed class MediaWikiTests(ITestOutputHelper output)
{
    private const int Parallel = 4;
    private const int Edits = 12;

    private readonly IReadOnlyList<string> _accounts = Editors.Names(Parallel);

    /// <summary>The last step shows that the wiki keeps its logins in the store and nowhere else.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Four_editors_stay_logged_in_when_the_store_restarts_and_are_logged_out_only_when_it_comes_back_empty()
    {
        await Wiki.SkipUnlessInstalledAsync();
        using TemporaryFolder folder = new();
        string data = folder.Combine("data");
        await using HoldfastProcess first = await HoldfastProcess.StartAsync(data, port: Ports.Free());
        using Wiki wiki = await Wiki.StartAsync(first.Sessions, _accounts);
        using Editors editors = await Editors.LogInAsync(wiki, _accounts);
        RequestCounts before = await RequestCounts.ReadAsync(first.Root);
        Assert.True(before.Succeeded("POST") >= Parallel, "The logins were not written to the store.");
        AssertAllOk(await editors.EditAsync(Edits), Edits, wiki);
        RequestCounts after = await RequestCounts.ReadAsync(first.Root);
        Assert.True(after.Succeeded("GET") - before.Succeeded("GET") >= Edits, "The edits did not read from the store.");
        await StopAsync(first);

        // The example's guard fails these pages. Without it, the wiki deletes the editors' cookies.
        Assert.All(await editors.EditAsync(Parallel), edit => Assert.True(!edit.IsOk && !edit.IsSessionLost, $"{edit.IsOk} {edit.Error}"));

        await using HoldfastProcess second = await HoldfastProcess.StartAsync(data, port: first.Root.Port);
        AssertAllOk(await editors.EditAsync(Edits), Edits, wiki);
        Assert.Empty(await editors.LoggedOutAsync());
        Assert.Equal(2 * Edits, await editors.CountContributionsAsync());
        await StopAsync(second);

        await using HoldfastProcess empty = await HoldfastProcess.StartAsync(folder.Combine("empty"), port: first.Root.Port);
        Assert.All(await editors.EditAsync(Parallel), edit => Assert.True(!edit.IsOk && edit.IsSessionLost, $"{edit.IsOk} {edit.Error}"));
        Assert.Equal(_accounts, await editors.LoggedOutAsync());
        await StopAsync(empty);
    }

    /// <summary>
    /// 2023-01-24, three times over: each node of the cluster is rebooted hard and cannot see its peers for 20 s. The original system lost
    /// every one of 60 edits while one node was so.
    /// </summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Two_hundred_edits_succeed_while_every_node_is_rebooted_in_turn_and_rejoins_blind()
    {
        const int Many = 200;
        await Wiki.SkipUnlessInstalledAsync();
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync((ulong)TestRun.Seed);
        await using HoldfastProcess store = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        using Wiki wiki = await Wiki.StartAsync(store.Sessions, _accounts);
        using Editors editors = await Editors.LogInAsync(wiki, _accounts);

        Task rebooted = cluster.RebootInTurnAsync(["eqiad-1", "eqiad-2", "eqiad-3"], blindFor: TimeSpan.FromSeconds(20));
        IReadOnlyList<EditOutcome> edits = await editors.EditAsync(Many, TimeSpan.FromSeconds(1.4), until: rebooted);
        await rebooted;
        output.WriteLine($"{edits.Count} edits");
        AssertAllOk(edits, edits.Count, wiki);

        Assert.Empty(await editors.LoggedOutAsync());
        Assert.InRange(edits.Count, Many, int.MaxValue);
        Assert.Equal(edits.Count, await editors.CountContributionsAsync());
        Assert.Equal(0, (await RequestCounts.ReadAsync(store.Root)).Failures);
    }

    private static async Task StopAsync(HoldfastProcess store)
    {
        Assert.Equal(0, (await RequestCounts.ReadAsync(store.Root)).Failures);
        store.Signal(HoldfastProcess.SigTerm);
        await store.WaitForExitAsync();
        Assert.Equal(0, store.ExitCode);
    }

    private static void AssertAllOk(IReadOnlyList<EditOutcome> edits, int expected, Wiki wiki)
    {
        EditOutcome[] failed = [.. edits.Where(edit => !edit.IsOk)];
        int lost = failed.Count(edit => edit.IsSessionLost);
        Assert.True(
            failed.Length == 0 && edits.Count == expected,
            $"{edits.Count - failed.Length} ok, {failed.Length} failed, {lost} of them without their session:\n"
            + string.Join('\n', failed.Select(edit => $"{edit.Editor}: {edit.Error}")) + "\n" + wiki.Output);
    }
}
