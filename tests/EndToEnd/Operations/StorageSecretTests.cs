using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>A thief is an instance that has the data and no secret. So is the operator who has lost the secret.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StorageSecretTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private const string Id = "Zk3vQ8mT1xWc7LpR5nYdA9bE2fG4hJ6k";
    private const string Session = $"shop:{Id}";
    private const string Save = $$"""SET {{Session}} {"cookie":{"originalMaxAge":1},"user":"admin"} EX 3600""";
    private const string Index = "spring:session:index:admin";
    private const string Ring = "DataProtection-Keys";
    private const string Locked = "needs a missing secret";
    private const string Setting = "HOLDFAST__STORAGE__SECRET_FILE";

    private readonly TemporaryFolder _folder = new();
    private string? _url;

    private string First => _folder.Write("first.key", $"{new string('1', 64)}\n");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_secret_sessions_are_served_and_no_other_value_is_readable(bool isOnPostgres)
    {
        await UseAsync(isOnPostgres);
        var many = string.Join(' ', Enumerable.Range(0, 1500).Select(number => $"{Id}{number}"));
        string[] reads =
        [
            $"SMEMBERS {Index}",
            $"LRANGE {Ring} 0 -1",
            "SISMEMBER all " + Id + "7",
            "HGETALL user:17",
            "GET current:17",
        ];
        await WithAsync(First, async owner =>
        {
            await AskAsync(
                owner,
                Save,
                $"EXPIRE {Session} 7200",
                $"SADD {Index} {Id}",
                $"RPUSH {Ring} <masterKey>",
                $"SADD all {many}"
            );
            await AskAsync(
                owner,
                $"HSET user:17 session {Id}",
                "EXPIRE user:17 9000",
                $"SET current:17 {Id} EX 60",
                "EXPIRE current:17 9000"
            );
            Assert.DoesNotContain("forge logins", await StatusAsync(owner));
        });

        await WithAsync(_folder.Combine("lost.key"), async thief =>
        {
            Assert.Contains("admin", await AskAsync(thief, $"GET {Session}"));
            foreach (var read in reads)
            {
                Assert.Contains(Locked, await AskAsync(thief, read));
            }

            await UntilStatusAsync(thief, "cannot read 5 keys");
            Assert.Contains("DEGRADED", await StatusAsync(thief));
            Assert.Contains("may only be mislaid", (await thief.RunAsync("sessions", "drop-locked", "--yes")).Output);
        });

        // As Notepad saves it, and below a newer secret.
        await WithAsync(
            _folder.Write("both.key", $"\uFEFF# {new string('x', 64)}\r\n{new string('2', 64)}\r\n{new string('1', 64)}\r\n"),
            async owner =>
            {
                Assert.Equal(3, (await AskAsync(owner, reads)).Split(Id).Length - 1);
                Assert.Contains("<masterKey>", await AskAsync(owner, reads[1]));
                Assert.Contains("deleted 0 keys", (await owner.RunAsync("sessions", "drop-locked", "--yes")).Output);
                await Eventually.TrueAsync(
                    async () =>
                        (await AskAsync(owner, reads) + await StatusAsync(owner)).Contains("No key needs the older lines"),
                    "the new secret"
                );
            }
        );

        await WithAsync(_folder.Write("second.key", new string('2', 64)), async owner =>
            Assert.DoesNotContain(Locked, await AskAsync(owner, reads))
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_command_gives_up_the_values_of_a_lost_secret(bool isOnPostgres)
    {
        await UseAsync(isOnPostgres);
        await WithAsync(First, async owner =>
        {
            await AskAsync(owner, Save, $"SADD {Index} {Id}");
        });

        await WithAsync(_folder.Write("new.key", new string('n', 32)), async owner =>
        {
            await AskAsync(owner, "SET kept yes");
            await UntilStatusAsync(owner, "holdfast sessions drop-locked");
            Assert.Contains("add --yes. This deletes 1 key", (await owner.RunAsync("sessions", "drop-locked")).Output);
            Assert.Contains("deleted 1 key", (await owner.RunAsync("sessions", "drop-locked", "--yes")).Output);

            Assert.DoesNotContain("drop-locked", await StatusAsync(owner));
            Assert.Contains(":1", await AskAsync(owner, $"SADD {Index} {Id}"));
            Assert.Contains("admin", await AskAsync(owner, $"GET {Session}"));
            Assert.Contains("yes", await AskAsync(owner, "GET kept"));
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_value_from_before_the_secret_gets_it_when_it_is_read(bool isOnPostgres)
    {
        await UseAsync(isOnPostgres);
        await WithAsync(null, owner => AskAsync(owner, Save, $"RPUSH {Ring} <masterKey>", $"SET active-sessions-{Id} [1]"));
        string[] reads = [$"LRANGE {Ring} 0 -1", $"GET active-sessions-{Id}"];

        await WithAsync(First, async owner =>
        {
            await UntilStatusAsync(owner, "does not protect 2 keys yet");
            Assert.Contains("<masterKey>", await AskAsync(owner, [$"GET {Session}", .. reads]));
            await Eventually.TrueAsync(async () => !(await StatusAsync(owner)).Contains("does not protect"), "the secret");
        });

        await WithAsync(null, async thief =>
        {
            Assert.Contains("admin", await AskAsync(thief, $"GET {Session}"));
            Assert.Equal(2, (await AskAsync(thief, reads)).Split(Locked).Length - 1);
        });
    }

    [Fact]
    public async Task With_listing_a_value_that_nobody_uses_gets_the_secret()
    {
        (string, string) listing = ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('l', 32)));
        await WithAsync(First, owner => AskAsync(owner, $"SADD {Index} {Id}"), listing);

        var both = _folder.Write("both.key", $"{new string('2', 64)}\n{new string('1', 64)}\n");

        await WithAsync(both, owner => UntilStatusAsync(owner, "No key needs the older lines"), listing);
    }

    [Fact]
    public async Task A_move_in_gives_the_secret_to_all_but_sessions_and_a_move_out_waits_for_it()
    {
        using var redis = await RealRedis.StartAsync();
        var many = string.Join(' ', Enumerable.Range(0, 3000).Select(number => $"{Id}{number}"));
        foreach (var write in new[] { Save, $"HSET user:17 session {Id}", $"SET current:17 {Id}", $"SADD {Index} {many}" })
        {
            await redis.Address.AskAsync(write);
        }

        (string, string) listing = ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('l', 32)));
        await WithAsync(
            First,
            async owner => Assert.Equal(0, (await owner.RunAsync("move", "finish", "--wait", "5m", "--force")).ExitCode),
            listing,
            ("HOLDFAST__MOVE__FROM", redis.Address.OriginalString)
        );

        using var target = await RealRedis.StartAsync();
        await using var without = await StartAsync(null, listing);
        Assert.Contains("admin", await AskAsync(without, $"GET {Session}"));
        await UntilStatusAsync(without, "cannot read 3 keys");
        Assert.Equal(0, (await without.RunAsync("move", "out", target.Address.OriginalString)).ExitCode);
        await Eventually.TrueAsync(async () => (await without.RunAsync("move", "status")).Output.Contains("secret"), "the cause");
        Assert.NotEqual(0, (await without.RunAsync("move", "finish")).ExitCode);
    }

    [Fact]
    public async Task An_instance_uses_only_a_secret_that_its_peers_have()
    {
        await UseAsync(isOnPostgres: true);
        await using var without = await StartAsync(null);
        await UntilStatusAsync(without, "HEALTHY");
        await using var with = await StartAsync(First);
        await UntilStatusAsync(with, "because another instance lacks it");

        await AskAsync(with, $"SADD {Index} {Id}");

        Assert.Contains(Id, await AskAsync(without, $"SMEMBERS {Index}"));

        // A reboot of that peer changes nothing.
        without.Signal(HoldfastProcess.SigTerm);
        await without.WaitForExitAsync();
        await Eventually.TrueAsync(async () => !(await StatusAsync(with)).Contains($":{without.Root.Port}"), "its sign-off");
        await AskAsync(with, $"SADD {Index} second");
        await WithAsync(null, async again => Assert.Contains("second", await AskAsync(again, $"SMEMBERS {Index}")));
    }

    [Fact]
    public async Task A_backup_of_a_service_of_systemd_needs_its_credential()
    {
        Directory.CreateDirectory(_folder.Combine("credentials"));
        _folder.Write("credentials/storage.key", new string('c', 64));
        await using (var service = await StartAsync(null, ("CREDENTIALS_DIRECTORY", _folder.Combine("credentials"))))
        {
            await AskAsync(service, Save, $"SADD {Index} {Id}");
            Assert.Contains("Keep a copy of it", (await service.RunAsync("backup", _folder.Combine("backup"))).Output);
        }

        Directory.Delete(_folder.Combine("data"), recursive: true);
        var restore = await Testing.HoldfastProcess.RunAsync(
            _folder.Path,
            ["restore", "backup", "--data", "data", "--keep-sessions"]
        );
        Assert.True(restore.ExitCode == 0, restore.Error);

        await WithAsync(null, async thief =>
        {
            Assert.Contains(Locked, await AskAsync(thief, $"SMEMBERS {Index}"));
            Assert.Contains("admin", await AskAsync(thief, $"GET {Session}"));
        });
        await WithAsync(_folder.Combine("credentials/storage.key"), async owner =>
            Assert.Contains(Id, await AskAsync(owner, $"SMEMBERS {Index}"))
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_move_from_another_Holdfast_waits_for_its_secret()
    {
        await using var old = await StartAsync(First);
        await AskAsync(old, Save, $"SADD {Index} {Id}");
        await UseAsync(isOnPostgres: true);
        (string, string) from = ("HOLDFAST__MOVE__FROM", old.Redis!.OriginalString);
        await using (var without = await StartAsync(null, from))
        {
            Assert.Contains("admin", await AskAsync(without, $"GET {Session}"));
            var finish = await without.RunAsync("move", "finish", "--wait", "30s");
            Assert.NotEqual(0, finish.ExitCode);
            await UntilStatusAsync(without, "the old store has a secret that storage.secret_file lacks");
        }

        await using var with = await StartAsync(First, from);

        Assert.Equal(0, (await with.RunAsync("move", "finish", "--wait", "5m")).ExitCode);
        Assert.Contains(Id, await AskAsync(with, $"SMEMBERS {Index}"));
    }

    [Fact]
    public async Task A_lost_secret_for_listing_does_not_stop_the_start()
    {
        await using var holdfast = await StartAsync(null, ("HOLDFAST__LISTING__KEY_FILE", _folder.Combine("lost.key")));

        Assert.Contains("admin", await AskAsync(holdfast, Save, $"GET {Session}"));
        Assert.Matches("(?s)DEGRADED.*lost.key is missing", await StatusAsync(holdfast));
    }

    /// <summary>Returns all replies.</summary>
    private static async Task<string> AskAsync(HoldfastProcess holdfast, params string[] commands)
    {
        var replies = "";
        foreach (var command in commands)
        {
            replies += await holdfast.Redis!.AskAsync(command);
        }

        return replies;
    }

    private static async Task<string> StatusAsync(HoldfastProcess holdfast) =>
        string.Join(
            ' ',
            (await holdfast.RunAsync("status")).Output.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
        );

    private static Task UntilStatusAsync(HoldfastProcess holdfast, string text) =>
        Eventually.TrueAsync(async () => (await StatusAsync(holdfast)).Contains(text), text);

    private async Task UseAsync(bool isOnPostgres) => _url = isOnPostgres ? (await postgres.NewSchemaAsync()).Item1 : null;

    private Task<HoldfastProcess> StartAsync(string? secret, params (string, string)[] more)
    {
        (string, string)[] named = secret is null ? [] : [(Setting, secret)];
        (string, string)[] settings = [("HOLDFAST__REDIS__LISTEN_PORT", "0"), .. named, .. more];
        return _url is null
            ? HoldfastProcess.StartAsync(_folder.Combine("data"), environment: settings)
            : HoldfastProcess.StartOnPostgresAsync(_url, [.. settings, HoldfastProcess.LongPostgresTimeout]);
    }

    private async Task WithAsync(string? secret, Func<HoldfastProcess, Task> use, params (string, string)[] more)
    {
        await using var holdfast = await StartAsync(secret, more);
        await use(holdfast);
        holdfast.Signal(HoldfastProcess.SigTerm);
        await holdfast.WaitForExitAsync();
        Assert.DoesNotContain("background loop", holdfast.Output);
    }
}
