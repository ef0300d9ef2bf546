using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>Real Express and Django servers switch one by one under load, and Holdfast is killed during the copy. No value is wrong.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class MoveUnderLoadTests
{
    private static int Keys => TestRun.IsSoak ? 1_000_000 : 75_000;

    /// <summary>The lab keeps six copies of each key in this process, and has one thread.</summary>
    private static int KeysInTheLab => TestRun.IsSoak ? 100_000 : 30_000;

    /// <summary>So that a write without a time has no end on every engine.</summary>
    private static readonly (string, string) s_endless = ("HOLDFAST__REDIS__DEFAULT_TTL", "0");

    [Fact]
    public async Task From_Redis_to_the_embedded_store()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await MoveAsync(redis.Address, Keys, settings =>
            HoldfastProcess.StartAsync(folder.Combine("data"), environment: settings)
        );
    }

    [Fact]
    public async Task From_the_embedded_store_to_PostgreSQL()
    {
        using TemporaryFolder folder = new();
        await using var embedded = await Moves.StartEmbeddedAsync(folder, from: null);
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await MoveAsync(embedded.Redis!, Keys, settings =>
            Moves.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), settings)
        );
    }

    [Fact]
    public async Task From_Redis_to_Cassandra()
    {
        using var redis = await RealRedis.StartAsync();
        await using var cluster = await ClusterOnSockets.StartAsync(16);
        await MoveAsync(redis.Address, KeysInTheLab, settings =>
            HoldfastProcess.StartOnClusterAsync(cluster, protection: true, settings)
        );
    }

    private static async Task MoveAsync(Uri old, int keys, Func<(string, string)[], Task<HoldfastProcess>> start)
    {
        IdleSessions idle = new(keys);
        await idle.FillAsync(old);
        using SwitchingSite express = new(ExampleApplication.StartExpressAsync);
        using SwitchingSite django = new(ExampleApplication.StartDjangoAsync);
        SwitchingSite[] sites = [express, django];
        await Task.WhenAll(sites.Select(site => site.StartAsync(old)));

        (string, string)[] settings = [.. Moves.Settings(old, Ports.Free()), s_endless];
        await using var killed = await start(settings);
        foreach (var site in sites)
        {
            await site.SwitchAsync(0, killed.Redis!);
            await site.SwitchAsync(1, killed.Redis!);
        }

        await express.SwitchAsync(0, old); // going back loses nothing
        await express.SwitchAsync(0, killed.Redis!);

        Assert.Equal(75, (await killed.RunAsync("move", "finish", "--wait", "0s")).ExitCode);
        await Eventually.TrueAsync(
            async () => await CountCopiedAsync(killed) is not { } count || count >= keys / 10,
            "a part of the copy"
        );
        Array.ForEach(sites, site => site.ToggleOutage());
        var copied = await CountCopiedAsync(killed);
        killed.Signal(HoldfastProcess.SigKill);
        await killed.WaitForExitAsync();

        await using var holdfast = await start(settings);
        await Task.WhenAll(sites.Select(site => site.LetUsersVisitAsync()));
        Array.ForEach(sites, site => site.ToggleOutage());
        Assert.InRange(copied ?? -1, keys / 10, keys);
        Assert.InRange(await CountCopiedAsync(holdfast) ?? long.MaxValue, copied!.Value, long.MaxValue);
        while (await CountCopiedAsync(holdfast) is { } before)
        {
            await Eventually.TrueAsync(async () => await CountCopiedAsync(holdfast) != before, "more of the copy");
        }

        Assert.Contains("can go", await holdfast.FinishAsync());

        await old.AskAsync("FLUSHALL");
        await Task.WhenAll(sites.Select(site => site.LetUsersVisitAsync()));
        await Task.WhenAll(sites.Select(site => site.StopAsync()));
        await idle.CheckAsync(holdfast.Redis!);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{express.Pages} pages of Express, {django.Pages} of Django; killed after {copied} keys"
        );
    }

    /// <summary>Null when the move is done.</summary>
    private static async Task<long?> CountCopiedAsync(HoldfastProcess holdfast)
    {
        var move = await holdfast.ReadMoveAsync();
        return move.GetProperty("phase").GetString() == "done" ? null
            : move.TryGetProperty("done", out var done) ? done.GetInt64()
            : 0;
    }
}
