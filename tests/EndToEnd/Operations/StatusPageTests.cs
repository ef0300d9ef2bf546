using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Proxying;
using Holdfast.Testing.Incidents.Plans;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>The status page in a real browser.</summary>
public sealed class StatusPageTests
{
    private const string Browser = "/usr/bin/chromium";

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task It_names_a_host_that_came_back_without_its_peers()
    {
        ForeignProgram.SkipUnlessInstalled(Browser);
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(17);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await UntilShownAsync(holdfast.Admin, "one host may go down", @">State since [\d:]+Z:</span><small");

        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "rejoin-blind", "eqiad-2", "down=1s", "stuck=true")));
        await UntilShownAsync(holdfast.Admin, $"no host may go down: {cluster.AddressOf("eqiad-2").Split(':')[0]} is out of service", "Ejected: cannot reach a quorum", "Z: cannot reach a quorum",
            @"gets no requests: it failed \d+ (test reads|requests) that [\d.:]+ could serve", "Not counted on Cassandra");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task It_shows_the_disk_of_an_embedded_store()
    {
        ForeignProgram.SkipUnlessInstalled(Browser);
        using TemporaryFolder folder = new();
        await using HoldfastProcess holdfast = await HoldfastProcess.StartAsync(folder.Combine("data"));

        await UntilShownAsync(holdfast.Admin, @"Takes writes\. [\d.]+ [GM]iB of [\d.]+ GiB free\. Last backup: never");
        await UntilShownAsync(holdfast.Admin, "<header><strong>Holdfast<", Regex.Escape($"on {Environment.MachineName}, at {holdfast.Root}"), "0 sessions in 0 bytes");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task It_shows_a_refusal()
    {
        ForeignProgram.SkipUnlessInstalled(Browser);
        using TemporaryFolder folder = new();
        string access = folder.Write("access", $"wiki sha256:{Convert.ToHexStringLower(SHA256.HashData("token"u8))} read *");
        await using HoldfastProcess holdfast = await HoldfastProcess.StartAsync(
            folder.Combine("data"), environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), ("HOLDFAST__ACCESS__FILE", access)]);
        await using RedisSocket redis = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await redis.AskAsync("AUTH", "token");
        await redis.AskAsync("DEL", "k");

        await UntilShownAsync(holdfast.Admin, @"1 refused, the last from 127\.0\.0\.1: the caller wiki may not delete", "Check the rights",
            $@"/ and redis://127\.0\.0\.1:{holdfast.Redis!.Port}<");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_instance_and_its_proxy_show_a_flush_above_the_graphs_of_the_users()
    {
        ForeignProgram.SkipUnlessInstalled(Browser);
        using TemporaryFolder folder = new();
        await using HoldfastProcess holdfast = await Moves.StartEmbeddedAsync(folder, from: null);
        await using var proxy = await ProxyProcess.StartAsync([holdfast.Redis!]);
        await holdfast.Redis!.AskAsync("SET a 1", "FLUSHDB");

        const string Users = @"notice Warning"">[^<]*flushed.*\n.*>Sessions in use";
        await UntilShownAsync(holdfast.Admin, $"{Users}<");
        await UntilShownAsync(proxy.Admin, $"{Users}, at least<", ">proxy at redis://", ">serving<", ">Commands<");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task It_names_the_keys_that_are_taken_for_sessions()
    {
        ForeignProgram.SkipUnlessInstalled(Browser);
        using TemporaryFolder folder = new();
        await using HoldfastProcess holdfast = await Moves.StartEmbeddedAsync(folder, from: null);
        for (var user = 0; user < 10; user++)
        {
            var key = $"sess:{RandomNumberGenerator.GetHexString(32)}";
            await holdfast.Redis!.AskAsync($"SET {key} in EX 3600", $"GET {key}", $"EXPIRE {key} 3600");
        }

        await UntilShownAsync(holdfast.Admin, @"Express \(sess:\* in database 0\)\. Logouts");
    }

    private static Task UntilShownAsync(Uri admin, params string[] patterns) => Eventually.TrueAsync(
        async () =>
        {
            (_, string page) = await ForeignProgram.RunAsync(
                Path.GetTempPath(), Browser, "--headless", "--no-sandbox", "--disable-gpu", "--virtual-time-budget=3000", "--dump-dom", admin.ToString());
            return patterns.All(pattern => Regex.IsMatch(page, pattern));
        },
        string.Join(", ", patterns));
}
