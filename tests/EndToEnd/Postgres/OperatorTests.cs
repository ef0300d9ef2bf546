using System.Text.RegularExpressions;
using Npgsql;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The commands of an operator, with the real program on real servers.</summary>
public sealed class OperatorTests
{
    private const string Password = "p@ss/word-of-the-test";

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_user_who_may_create_nothing_gets_the_statements_and_logs_in_by_TLS_with_a_password_from_a_file()
    {
        await using RealPostgres server = await RealPostgres.StartPrimaryAsync();
        using TemporaryFolder folder = ServerUser.CreateFolder();
        string authority = await DemandTlsAndPasswordAsync(server, folder);
        string url = $"postgres://limited@{server.Address}/sessions?sslmode=verify-ca&sslrootcert={authority}";
        await using Testing.HoldfastProcess holdfast = Testing.HoldfastProcess.Start(
            folder.Path,
            ["serve", "--port", "0", "--redis", "0", "--postgres", url],
            ("HOLDFAST__POSTGRES__PASSWORD_FILE", folder.Write("password", $"{Password}\n")),
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await holdfast.ServingAsync();
        await Eventually.TrueAsync(() => holdfast.Output.Contains("holdfast schema", StringComparison.Ordinal), "the remedy");

        string statements = (await Testing.HoldfastProcess.RunAsync(folder.Path, ["schema", "--postgres", url])).Output;
        string[] login = ["-h", "127.0.0.1", "-p", $"{server.Port}", "-U", "admin"];
        await server.RunAsync(
            "psql",
            [.. login, "-v", "ON_ERROR_STOP=1", "-f", folder.Write("schema.sql", statements), "sessions"]
        );

        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await Eventually.TrueAsync(
            async () => await client.AskAsync("SET", "the-secret-id", "the-secret-value") == "+OK\r\n",
            "a write"
        );
        Assert.Equal("$16\r\nthe-secret-value\r\n", await client.AskAsync("GET", "the-secret-id"));
        string dump = await server.RunAsync("pg_dump", [.. login, "sessions"]);
        Assert.Contains(@"\\x00", dump, StringComparison.Ordinal);
        Assert.DoesNotContain("the-secret", dump, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToHexStringLower("the-secret"u8), dump, StringComparison.Ordinal);
        Assert.DoesNotContain("of-the-test", holdfast.Output + holdfast.Error + statements, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_status_and_ok_to_stop_follow_the_standbys()
    {
        await using RealPostgres primary = await RealPostgres.StartPrimaryAsync();
        await using RealPostgres second = await primary.AddStandbyAsync("second");
        await using RealPostgres third = await primary.AddStandbyAsync("third");
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(primary.Address, second.Address, third.Address),
            HoldfastProcess.LongPostgresTimeout
        );

        await ExpectAsync(
            holdfast,
            $"HEALTHY .* would lose only the newest renewals.* {primary.Address} Primary .* {second.Address} Standby",
            "status"
        );
        await ExpectAsync(holdfast, "pg_dump", "backup", "/backup");
        string[] backup = ["backup", "/backup", "--config", holdfast.Configuration];
        Assert.Equal(
            78,
            (await Testing.HoldfastProcess.RunAsync(Path.GetDirectoryName(holdfast.Configuration)!, backup)).ExitCode
        );
        await primary.SetAsync("synchronous_standby_names", "ANY 1 (second, third)");
        await ExpectAsync(holdfast, "would lose no session", "status");
        await ExpectAsync(holdfast, "^not now: .* is the primary", "ok-to-stop", primary.Address);
        await ExpectAsync(holdfast, "^yes", "ok-to-stop", second.Address);
        await ExpectAsync(holdfast, "^not now: .* was cleared to stop", "ok-to-stop", third.Address);

        await second.StopAsync();
        await ExpectAsync(holdfast, $"DEGRADED All sessions are served, but {second.Address}", "status");
        await ExpectAsync(holdfast, "^yes", "ok-to-stop", "--withdraw", second.Address);
        await ExpectAsync(holdfast, "^not now: .* no write would succeed", "ok-to-stop", third.Address);

        await third.StopAsync();
        await ExpectAsync(
            holdfast,
            "DEGRADED Sessions can be read, but writes fail: the primary waits for a synchronous standby",
            "status"
        );
    }

    [Theory]
    [InlineData("subscriber")]
    [InlineData("pg_receivewal")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_receiver_that_cannot_be_promoted_is_no_synchronous_standby(string name)
    {
        await using RealPostgres primary = await RealPostgres.StartPrimaryAsync();
        await primary.RestartWithAsync("wal_level = logical");
        await using RealPostgres standby = await primary.AddStandbyAsync("second");
        await using RealPostgres? subscriber = name == "subscriber" ? await SubscribeAsync(primary) : null;
        using ForeignProgram? tool = subscriber is null
            ? primary.Start(name, "-d", primary.ConnectionFor(name), "-D", ".", "--synchronous")
            : null;
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(primary.Address, standby.Address),
            HoldfastProcess.LongPostgresTimeout
        );
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);

        await primary.SetAsync("synchronous_standby_names", "*");
        await ExpectAsync(holdfast, $"^not now: .* lets {name} confirm commits", "ok-to-stop", standby.Address);
        await primary.SetAsync("synchronous_standby_names", "ANY 1 (*)");
        await ExpectAsync(holdfast, $"when an asynchronous standby has it.* lets {name} confirm commits", "status");

        await primary.AskAsync("REVOKE pg_read_all_stats FROM holdfast");
        await client.AskAsync("SET", "a", "v");
        Assert.Equal(":0\r\n", await client.AskAsync("WAIT", "1", "1"));
        await primary.SetAsync("synchronous_standby_names", "second");
        await ExpectAsync(holdfast, "would lose no session", "status");

        await primary.SetAsync("synchronous_standby_names", "");
        using ForeignProgram backup = primary.Start(
            "pg_basebackup",
            "-d",
            primary.ConnectionFor("pg_basebackup"),
            "-D",
            "backup",
            "-c",
            "fast",
            "-r",
            "32k"
        );
        await primary.WaitUntilAsync("SELECT count(*) = 2 FROM pg_stat_replication WHERE application_name = 'pg_basebackup'");
        await standby.StopAsync();
        await ExpectAsync(holdfast, "no standby is connected", "status");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_status_names_a_transaction_that_keeps_vacuum_from_the_table()
    {
        await using RealPostgres server = await RealPostgres.StartPrimaryAsync();
        await using NpgsqlConnection report = await server.BeginAsync("SELECT 1");
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(server.Address),
            HoldfastProcess.LongPostgresTimeout
        );

        await Eventually.TrueAsync(() => holdfast.Output.Contains("Vacuum cannot", StringComparison.Ordinal), "the warning");

        await ExpectAsync(holdfast, $@"Vacuum cannot .* pg_terminate_backend\({report.ProcessID}\)", "status");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Info_has_no_keyspace_while_the_count_fails()
    {
        await using RealPostgres server = await RealPostgres.StartPrimaryAsync();
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(server.Address));
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);

        await server.AskAsync("REVOKE ALL ON holdfast_entries FROM holdfast");

        string info = "";
        await Eventually.TrueAsync(
            async () => (info = await client.AskAsync("INFO")).Contains("keyspace_unavailable:1", StringComparison.Ordinal),
            "a failed count"
        );
        Assert.DoesNotContain("# Keyspace", info, StringComparison.Ordinal);
    }

    private static async Task<RealPostgres> SubscribeAsync(RealPostgres primary)
    {
        RealPostgres subscriber = await RealPostgres.StartPrimaryAsync();
        await primary.AskAsync("CREATE PUBLICATION orders");
        await subscriber.AskAsync(
            $"CREATE SUBSCRIPTION orders CONNECTION '{primary.ConnectionFor("subscriber")} dbname=sessions' PUBLICATION orders"
        );
        return subscriber;
    }

    /// <summary>Repeats a command until its output, in one line, matches.</summary>
    private static Task ExpectAsync(HoldfastProcess holdfast, string pattern, params string[] command) =>
        Eventually.TrueAsync(
            async () =>
            {
                var (_, output, error) = await Testing.HoldfastProcess.RunAsync(
                    Path.GetDirectoryName(holdfast.Configuration)!,
                    [.. command, "--config", holdfast.Configuration]
                );
                TestContext.Current.TestOutputHelper?.WriteLine(output + error);
                return Regex.IsMatch(Regex.Replace(output + error, @"\s+", " "), pattern);
            },
            pattern
        );

    /// <summary>Returns the file of the server's certificate, which is its own authority.</summary>
    private static async Task<string> DemandTlsAndPasswordAsync(RealPostgres server, TemporaryFolder folder)
    {
        (string certificate, string key) = (folder.Combine("server.crt"), folder.Combine("server.key"));
        TestCertificate.Write(certificate, key);
        using (ForeignProgram copy = ServerUser.Start(folder.Path, "install", "-m", "600", certificate, key, server.Data))
        {
            Assert.Equal(0, await copy.ExitCodeAsync(CancellationToken.None));
        }

        await File.WriteAllTextAsync(
            Path.Combine(server.Data, "pg_hba.conf"),
            "host all admin 127.0.0.1/32 trust\nhostssl all limited 127.0.0.1/32 scram-sha-256\n"
        );
        await server.AskAsync($"REVOKE CREATE ON SCHEMA public FROM PUBLIC; CREATE USER limited PASSWORD '{Password}'");
        await server.SetAsync("ssl", "on");
        return certificate;
    }
}
