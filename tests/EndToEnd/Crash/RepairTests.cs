using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Proxying;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>An operator's backup script and a repair, while real Express and Django servers use the store through a proxy.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RepairTests : IDisposable
{
    private static readonly (string, string) s_longWait = ("HOLDFAST__REDIS__STORAGE_WAIT", "3m");

    private readonly TemporaryFolder _folder = new();

    private string Data => _folder.Combine("data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_and_the_repair_of_a_damaged_block_log_nobody_out()
    {
        (string, string)[] settings =
        [
            .. Moves.Settings(from: null, Ports.Free()),
            ("HOLDFAST__BACKUP__PATH", _folder.Combine("backups")),
        ];
        await using var killed = await HoldfastProcess.StartAsync(Data, environment: settings);
        await using var proxy = await ProxyProcess.StartAsync([killed.Redis!], s_longWait);
        using SwitchingSite express = new(ExampleApplication.StartExpressAsync);
        using SwitchingSite django = new(ExampleApplication.StartDjangoAsync);
        SwitchingSite[] sites = [express, django];
        await Task.WhenAll(sites.Select(site => site.StartAsync(proxy.Redis)));
        await proxy.Redis.AskAsync("SET early in", "SET out in");
        await BackUpAsync(proxy.Redis);
        Assert.Contains("in use", await RepairAsync(1, "--yes"));

        await proxy.Redis.AskAsync($"SET victim {new string('v', 100_000)}", "DEL out", "SET late in");
        await express.LetUsersVisitAsync();
        Array.ForEach(sites, site => site.ToggleOutage());
        killed.Signal(HoldfastProcess.SigKill);
        await killed.WaitForExitAsync();
        DamageLargeValue();

        Assert.Contains("'holdfast repair'", (await HoldfastProcess.RefuseAsync(Data))?.Output);
        Assert.Matches("(?s)damaged: .* about 2.* UTC.*sessions of that time may be missing.*--yes", await RepairAsync(1));
        Assert.Contains(Path.Combine(Data, "damaged-"), await RepairAsync(0, "--yes"));
        Assert.Contains("no damage", await RepairAsync(0));
        await using var repaired = await HoldfastProcess.StartAsync(Data, environment: settings);
        await Task.WhenAll(sites.Select(site => site.LetUsersVisitAsync()));
        Array.ForEach(sites, site => site.ToggleOutage());

        await Task.WhenAll(sites.Select(site => site.StopAsync()));
        Assert.Equal(2, await proxy.Redis.AskNumberAsync("EXISTS early late"));
        Assert.Equal(0, await proxy.Redis.AskNumberAsync("EXISTS out victim"));
    }

    private static async Task BackUpAsync(Uri redis)
    {
        long before = 0;
        await Eventually.TrueAsync(async () => (before = await redis.AskNumberAsync("LASTSAVE")) > 0, "the first backup");
        Assert.Equal("+Background saving started\r\n", await redis.AskAsync("BGSAVE"));
        await Eventually.TrueAsync(async () => await redis.AskNumberAsync("LASTSAVE") > before, "the requested backup");
    }

    /// <summary>Only the large value fills so many adjacent sectors.</summary>
    private void DamageLargeValue()
    {
        var log = JournalFiles.Newest(Data);
        var bytes = File.ReadAllBytes(log);
        var sectors = JournalFiles.SectorsOf(bytes);
        var (start, _) = sectors.Zip(sectors.Skip(190)).First(pair => pair.Second - pair.First == 190 * JournalFiles.Sector);
        bytes.AsSpan(start + (12 * JournalFiles.Page), JournalFiles.Page).Fill(0x55);
        File.WriteAllBytes(log, bytes);
    }

    private async Task<string> RepairAsync(int expected, params string[] options)
    {
        var (exitCode, output, error) = await Testing.HoldfastProcess.RunAsync(
            _folder.Path,
            ["repair", "--data", Data, .. options]
        );
        Assert.True(exitCode == expected, output + error);
        return output + error;
    }
}
