using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.Load;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>
/// The power goes while the store is under load. The data lies on a filesystem in a file; the process is stopped, and the
/// file as it is then is what a disk would hold: what the kernel still had in its page cache is gone.
/// </summary>
public sealed class PowerCutTests
{
    private static int Rounds => TestRun.Count(1, whenLong: 3, whenSoak: 10);

    [Fact]
    public async Task Sync_has_every_write_that_was_acknowledged()
    {
        int rounds = Prepare();
        for (int round = 0; round < rounds; round++)
        {
            IReadOnlyCollection<string> lost = await CutAsync(
                round, "sync", (history, key, found, _) => history.Allows(key, found));

            Losses.AssertNone(lost, round);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Relaxed_misses_nothing_that_was_acknowledged_before_the_last_whole_sync()
    {
        int rounds = Prepare();
        for (int round = 0; round < rounds; round++)
        {
            IReadOnlyCollection<string> lost = await CutAsync(
                round, "relaxed", (history, key, found, synced) => history.AllowsLosing(key, found, synced));

            Losses.AssertNone(lost, round);
        }
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("sync")]
    [InlineData("relaxed")]
    public async Task The_test_has_teeth_a_store_that_syncs_too_late_fails_it(string promised)
    {
        _ = Prepare();
        int lost = 0;
        for (int round = 0; round < 3 && lost == 0; round++)
        {
            lost += (await CutAsync(
                round, "relaxed",
                (history, key, found, synced) => promised == "sync" ? history.Allows(key, found) : history.AllowsLosing(key, found, synced),
                ("HOLDFAST__STORAGE__EMBEDDED__RELAXED_SYNC_INTERVAL", "1m"))).Count;
        }

        Assert.True(lost > 0, $"three power cuts without fsync lost nothing: this test would notice nothing; {TestRun.Replay}");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Relaxed_has_everything_on_disk_once_it_has_left()
    {
        _ = Prepare();
        DirectoryInfo folder = Directory.CreateTempSubdirectory("holdfast-power-");
        try
        {
            Writers writers = new(clients: 8, keysEach: 50, TestRun.Seed);
            string copy = Path.Combine(folder.FullName, "after.img");
            using (LoopMount disk = LoopMount.Make(folder.FullName, mebibytes: 256))
            {
                await using HoldfastProcess leaving = await HoldfastProcess.StartAsync(
                    Path.Combine(disk.Folder, "data"), "relaxed", environment: ("HOLDFAST__STORAGE__EMBEDDED__RELAXED_SYNC_INTERVAL", "1m"));
                using CancellationTokenSource stop = new();
                Task load = writers.RunAsync(leaving.Sessions, stop.Token);
                await writers.WaitForAsync(1_000);
                await stop.CancelAsync();
                await load;
                leaving.Signal(HoldfastProcess.SigTerm);
                await leaving.WaitForExitAsync();
                Assert.Equal(0, leaving.ExitCode);
                File.Copy(disk.Image, copy); // as it is, with the kernel's cache lost
            }

            using LoopMount survived = LoopMount.Mount(copy, Path.Combine(folder.FullName, "after"));
            Losses.AssertNone(
                await ReadBackAsync(
                    Path.Combine(survived.Folder, "data"), "relaxed", mayRefuse: false,
                    sessions => writers.VerifyAsync(sessions, (history, key, found) => history.Allows(key, found))),
                round: 0);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("sync")]
    [InlineData("relaxed")]
    public async Task Collections_in_tiny_pages_stay_whole(string durability)
    {
        Random random = new(TestRun.Seed);
        (string, string)[] settings = [TinyPages.Setting, ("HOLDFAST__REDIS__LISTEN_PORT", "0"), HoldfastProcess.LongDeadline];
        for (int left = Prepare(); left > 0; left--)
        {
            using TemporaryFolder folder = new();
            SlidingIndex[] indexes = [new("a"), new("b"), new("c")];
            long[] synced;
            using (LoopMount disk = LoopMount.Make(folder.Path, mebibytes: 128))
            {
                await using HoldfastProcess victim = await HoldfastProcess.StartAsync(Path.Combine(disk.Folder, "data"), durability, environment: settings);
                await TinyPages.WaitUntilUsedAsync(victim.Redis!);
                Task[] loads = [.. indexes.Select(index => index.RunAsync(victim.Redis!))];
                int goal = random.Next(100, 300);
                await Eventually.TrueAsync(() => loads.Any(load => load.IsCompleted) || indexes.All(index => index.Acknowledged >= goal), "more items");
                synced = [.. indexes.Select(index => index.Acknowledged)];
                if (durability == "relaxed")
                {
                    await WaitForSyncsAsync(victim, 2);
                }

                victim.Signal(HoldfastProcess.SigStop);
                File.Copy(disk.Image, folder.Combine("after.img"));
                victim.Signal(HoldfastProcess.SigKill);
                await Task.WhenAll(loads);
                await victim.WaitForExitAsync();
            }

            using LoopMount survived = LoopMount.Mount(folder.Combine("after.img"), folder.Combine("after"));
            await using HoldfastProcess reader = await HoldfastProcess.StartAsync(Path.Combine(survived.Folder, "data"), environment: settings);
            foreach ((SlidingIndex index, long durable) in indexes.Zip(synced))
            {
                await index.CheckAsync(reader.Redis!, durability == "sync" ? index.Acknowledged : durable);
            }
        }
    }

    private static int Prepare()
    {
        LoopMount.SkipUnlessPossible();
        return Rounds;
    }

    /// <summary>One power cut under load; what the disk then lacks, or the one sentence that it cannot be opened.</summary>
    private static async Task<IReadOnlyCollection<string>> CutAsync(
        int round,
        string durability,
        Func<AcknowledgedHistory, string, string?, int, bool> allows,
        params (string Name, string Value)[] environment)
    {
        Random random = new(TestRun.Seed + round);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("holdfast-power-");
        try
        {
            Writers writers = new(clients: 8, keysEach: 50, TestRun.Seed + round);
            string copy = Path.Combine(folder.FullName, "after.img");
            int synced;
            using (LoopMount disk = LoopMount.Make(folder.FullName, mebibytes: 256))
            {
                string data = Path.Combine(disk.Folder, "data");
                await using HoldfastProcess victim = await HoldfastProcess.StartAsync(data, durability, environment: environment);
                using CancellationTokenSource stop = new();
                Task load = writers.RunAsync(victim.Sessions, stop.Token);
                await writers.WaitForAsync(random.Next(100, 1_000));
                synced = writers.Acknowledged;
                if (durability == "relaxed" && environment.Length == 0)
                {
                    await WaitForSyncsAsync(victim, 2); // the first may have begun before
                }

                await writers.WaitForAsync(random.Next(1, 200)); // these may be lost
                victim.Signal(HoldfastProcess.SigStop);
                File.Copy(disk.Image, copy);
                victim.Signal(HoldfastProcess.SigKill);
                await stop.CancelAsync();
                await load;
                await victim.WaitForExitAsync();
            }

            using LoopMount survived = LoopMount.Mount(copy, Path.Combine(folder.FullName, "after"));
            return await ReadBackAsync(
                Path.Combine(survived.Folder, "data"), durability, environment.Length > 0,
                sessions => writers.VerifyAsync(sessions, (history, key, found) => allows(history, key, found, synced)));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task WaitForSyncsAsync(HoldfastProcess server, int syncs)
    {
        using HttpClient http = new();
        long before = await CountAsync();
        await Eventually.TrueAsync(async () => await CountAsync() >= before + syncs, "two syncs of the log");

        async Task<long> CountAsync()
        {
            string metrics = await http.GetStringAsync(new Uri(server.Admin, "metrics"));
            Match count = Regex.Match(metrics, @"(?m)^holdfast_embedded_sync_duration_seconds_count(?:\{[^}]*\})? (\d+)");
            return count.Success ? long.Parse(count.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : 0;
        }
    }

    private static async Task<IReadOnlyCollection<string>> ReadBackAsync(
        string data, string durability, bool mayRefuse, Func<Uri, Task<IReadOnlyCollection<string>>> verify)
    {
        HoldfastProcess reader;
        try
        {
            reader = await HoldfastProcess.StartAsync(data, durability);
        }
        catch (InvalidOperationException refusal) when (mayRefuse)
        {
            return [refusal.Message];
        }

        await using (reader)
        {
            return await verify(reader.Sessions);
        }
    }
}
