using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>A restore, a repair and a crash, as an operator meets them, with no option about logouts.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RecoveredLogoutTests : IDisposable
{
    private const string Stays = "sess:Zk3vQ8mT1xWc7LpR5nYd0HsB9gJa2EuF";
    private const string Leaves = "sess:Hq7bN2xK9dLw4RtY6mPc1VsG8jAe3ZuF";

    private readonly TemporaryFolder _folder = new();

    private string Data => _folder.Combine("data");

    private string Backups => _folder.Combine("backups");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restore_undoes_no_logout(bool hasOldFolder)
    {
        await using (var holdfast = await StartAsync(("HOLDFAST__BACKUP__PATH", Backups)))
        {
            await LogInAsync(holdfast);
            await BackUpAsync(holdfast.Redis!);
            await holdfast.Redis!.AskAsync($"DEL {Leaves}");
            await Eventually.TrueAsync(
                () =>
                    Directory.GetFiles(Backups, "*.list", SearchOption.AllDirectories).Any(file => new FileInfo(file).Length > 0),
                "the copy of the logout"
            );
            await KillAsync(holdfast);
        }

        var backup = Directory.GetDirectories(Backups, "2*").Max()!;
        if (hasOldFolder)
        {
            Directory.Move(Data, _folder.Combine("data-old"));
            Assert.Contains("No logout is undone", await RunAsync(0, "restore", backup));
        }
        else
        {
            Directory.Delete(Data, recursive: true);
            Assert.Contains("--end-sessions", await RunAsync(1, "restore", backup));
            Assert.Contains("only one", await RunAsync(null, "restore", backup, "--keep-sessions", "--end-sessions"));
            Assert.Contains("Logouts may be undone", await RunAsync(0, "restore", backup, "--keep-sessions"));
        }

        await AssertLogoutHoldsAsync();
    }

    [Fact]
    public async Task A_restore_does_not_bring_back_a_login_of_the_package_for_AspNetCore()
    {
        const string Logins = "holdfast:logins:5f2b8c1d9e3a47f06b1c8d2e4a7f9b30c6d1e8a2";
        await using (var holdfast = await StartAsync(("HOLDFAST__BACKUP__PATH", Backups)))
        {
            await holdfast.Redis!.AskAsync($"HSET {Logins} phone in laptop in", $"EXPIRE {Logins} 1800");
            await BackUpAsync(holdfast.Redis!);
            await holdfast.Redis!.AskAsync($"HDEL {Logins} phone");
            await KillAsync(holdfast);
        }

        Directory.Move(Data, _folder.Combine("data-old"));
        await RunAsync(0, "restore", Directory.GetDirectories(Backups, "2*").Max()!);

        await using var restored = await StartAsync();
        Assert.Equal(0, await restored.Redis!.AskNumberAsync($"HEXISTS {Logins} phone"));
    }

    [Theory]
    [InlineData("format-2-backup")]
    [InlineData("backup-of-0.7.0")]
    public async Task A_backup_of_an_earlier_release_needs_a_choice_and_can_lose_its_sessions(string name)
    {
        var backup = Released.StoreFiles.PathOf(name);

        Assert.Contains("0.7 or earlier", await RunAsync(1, "restore", backup));
        Assert.Matches("were removed: [1-9]", await RunAsync(0, "restore", backup, "--end-sessions"));

        await using var restored = await StartAsync();
        Assert.Contains("expires=0", await restored.Redis!.AskAsync("INFO keyspace"));
    }

    [Fact]
    public async Task A_backup_from_before_the_upgrade_undoes_no_flush_that_came_after_it()
    {
        var (backup, old) = (Released.StoreFiles.PathOf("backup-of-0.7.0"), _folder.Combine("old"));
        await RunAsync(0, "restore", backup, "--keep-sessions");
        await using (var upgraded = await StartAsync(("HOLDFAST__REDIS__ALLOW_FLUSH", "true")))
        {
            Assert.NotEqual(0, await upgraded.Redis!.AskNumberAsync("DBSIZE"));
            await upgraded.Redis!.AskAsync("FLUSHDB");
            await KillAsync(upgraded);
        }

        Directory.Move(Data, old);
        Assert.DoesNotContain("name it with --old-data", await RunAsync(1, "restore", backup, "--old-data", old));
        await RunAsync(0, "restore", backup, "--old-data", old, "--keep-sessions");

        await using var restored = await StartAsync();
        Assert.Equal(0, await restored.Redis!.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    public async Task A_repair_after_a_flipped_bit_undoes_no_logout()
    {
        await using (var holdfast = await StartAsync())
        {
            await LogInAsync(holdfast);
            var before = JournalFiles.SectorsOf(await File.ReadAllBytesAsync(JournalFiles.Newest(Data))).ToList();
            await holdfast.Redis!.AskAsync($"DEL {Leaves}");
            var ofLogout = JournalFiles
                .SectorsOf(await File.ReadAllBytesAsync(JournalFiles.Newest(Data)))
                .Except(before)
                .ToList();
            await holdfast.Redis!.AskAsync("SET later write");
            await KillAsync(holdfast);

            var log = JournalFiles.Newest(Data);
            var bytes = await File.ReadAllBytesAsync(log);
            ofLogout.ForEach(sector => bytes[sector + 40] ^= 1);
            await File.WriteAllBytesAsync(log, bytes);
        }

        Assert.Contains("has removed again: 1.", await RunAsync(0, "repair", "--yes"));

        await AssertLogoutHoldsAsync();
    }

    [Fact]
    public async Task A_kill_does_not_lengthen_a_renewed_session()
    {
        long expiry;
        await using (var holdfast = await StartAsync())
        {
            await LogInAsync(holdfast);
            await holdfast.Redis!.AskAsync($"EXPIRE {Stays} 3600");
            expiry = await holdfast.Redis!.AskNumberAsync($"PEXPIRETIME {Stays}");
            await KillAsync(holdfast);
        }

        await using var restarted = await StartAsync();
        Assert.Equal(expiry, await restarted.Redis!.AskNumberAsync($"PEXPIRETIME {Stays}"));
    }

    private static Task<string> LogInAsync(HoldfastProcess holdfast) =>
        holdfast.Redis!.AskAsync($"SET {Stays} in EX 1800", $"SET {Leaves} in EX 1800");

    private static async Task KillAsync(HoldfastProcess holdfast)
    {
        holdfast.Signal(HoldfastProcess.SigKill);
        await holdfast.WaitForExitAsync();
    }

    private static async Task BackUpAsync(Uri redis)
    {
        long before = 0;
        await Eventually.TrueAsync(async () => (before = await redis.AskNumberAsync("LASTSAVE")) > 0, "the first backup");
        await redis.AskAsync("BGSAVE");
        await Eventually.TrueAsync(async () => await redis.AskNumberAsync("LASTSAVE") > before, "the requested backup");
    }

    private Task<HoldfastProcess> StartAsync(params (string, string)[] environment) =>
        HoldfastProcess.StartAsync(Data, environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), .. environment]);

    private async Task AssertLogoutHoldsAsync()
    {
        await using var holdfast = await StartAsync();
        Assert.Equal(1, await holdfast.Redis!.AskNumberAsync($"EXISTS {Stays}"));
        Assert.Equal(0, await holdfast.Redis!.AskNumberAsync($"EXISTS {Leaves}"));
    }

    /// <param name="expected">The exit code; null for any failure.</param>
    private async Task<string> RunAsync(int? expected, params string[] arguments)
    {
        var (exitCode, output, error) = await Testing.HoldfastProcess.RunAsync(_folder.Path, [.. arguments, "--data", Data]);
        Assert.True(expected is null ? exitCode != 0 : exitCode == expected, output + error);
        return output + error;
    }
}
