using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>A site with an index of its sessions logs users out on a disk without a free byte, while logins keep failing.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class IndexedLogoutTests
{
    private const int Users = 1_000;
    private const int Logouts = 300;

    private static readonly (string, string)[] s_settings =
    [
        ("HOLDFAST__SESSIONS__FINAL_LOGOUT", "1h"),
        ("HOLDFAST__SESSIONS__FINAL_LOGOUT_PREFIXES", "s:"),
    ];

    [Fact]
    public async Task On_the_embedded_store_each_logout_works_and_stays_final()
    {
        LoopMount.SkipUnlessPossible();
        using TemporaryFolder folder = new();
        using var disk = LoopMount.Make(folder.Path, mebibytes: 128);
        await using var server = await HoldfastProcess.StartAsync(
            Path.Combine(disk.Folder, "data"),
            environment:
            [
                .. s_settings,
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "16MiB"),
            ]
        );

        await AssertLogoutsHoldAsync(server, disk);
    }

    [Fact]
    public async Task On_PostgreSQL_each_logout_works_and_stays_final()
    {
        LoopMount.SkipUnlessPossible();
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        using var folder = ServerUser.CreateFolder();
        using var disk = LoopMount.Make(folder.Path, mebibytes: 64);
        var space = Directory.CreateDirectory(Path.Combine(disk.Folder, "space")).FullName;
        await ForeignProgram.RunAsync(".", "chown", "postgres", space);
        await postgres.AskAsync($"CREATE TABLESPACE small OWNER holdfast LOCATION '{space}'");
        await postgres.AskAsync("ALTER ROLE ALL SET default_tablespace = small");
        try
        {
            await using var server = await HoldfastProcess.StartOnPostgresAsync(
                RealPostgres.UrlOf(postgres.Address),
                [.. s_settings, HoldfastProcess.LongPostgresTimeout]
            );

            await AssertLogoutsHoldAsync(server, disk);
        }
        finally
        {
            await postgres.RunAsync("pg_ctl", "stop", "-D", postgres.Data, "-m", "immediate"); // frees the disk
        }
    }

    private static string KeyOf(int user) => $"s:{user:D32}";

    private static async Task AssertLogoutsHoldAsync(HoldfastProcess server, LoopMount disk)
    {
        await using var site = await RedisSocket.ConnectAsync(server.Redis!);
        var (users, value) = (0, new string('v', 500));
        while (users < Users)
        {
            Assert.True(await TryLogInAsync());
        }

        disk.Fill("rest");
        while (await TryLogInAsync()) { }

        var ended = Enumerable.Range(0, Logouts).Select(number => KeyOf(3 * number)).ToList();
        foreach (var key in ended)
        {
            var replies = await site.PipelineAsync("MULTI", $"DEL {key}", $"ZREM index {key}", "EXEC");
            Assert.Equal((key, "*2\r\n:1\r\n:1"), (key, replies[^1]));
            await TryLogInAsync();
        }

        Array.ForEach(Directory.GetFiles(disk.Folder), File.Delete);
        await Eventually.TrueAsync(TryLogInAsync, "a login");
        Assert.All(await site.PipelineAsync([.. ended.Select(key => $"SET {key} late")]), reply => Assert.Equal("+OK", reply));
        Assert.Equal([":0", $":{users - Logouts}"], await site.PipelineAsync($"EXISTS {string.Join(' ', ended)}", "ZCARD index"));

        async Task<bool> TryLogInAsync()
        {
            var replies = await site.PipelineAsync(
                "MULTI",
                $"SETEX {KeyOf(users)} 6000 {value}",
                $"ZADD index {users} {KeyOf(users)}",
                "EXEC"
            );
            Assert.Matches(@"^(\*2|-OOM)", replies[^1]);
            users += replies[^1][0] == '*' ? 1 : 0;
            return replies[^1][0] == '*';
        }
    }
}
