using Holdfast.Access;
using Holdfast.Messaging;
using Holdfast.Move;
using Holdfast.Move.Checks;
using Holdfast.Move.Old;
using Holdfast.Tests.Access;
using Holdfast.Tests.Configuration;
using Xunit;

namespace Holdfast.Tests.Move.Checks;

/// <summary>What <c>move check</c> says of a configuration.</summary>
public sealed class SettingsCheckTests
{
    [Theory]
    [InlineData("redis://:secret@old", "", true, null)]
    [InlineData("redis://old", "move.password: secret", true, null)]
    [InlineData("redis://:secret@old", "access.file: ACCESS", true, null)]
    [InlineData("redis://:secret@old", "redis.password: secret", false, null)]
    [InlineData("redis://:wiki-token@old", "access.file: ACCESS", false, null)]
    [InlineData("redis://mover:secret@old", "redis.password: other", false, "will not accept the password of this check")]
    [InlineData("redis://old", "redis.password: secret", false, "needs no password, but Holdfast will")]
    [InlineData("redis://old", "", false, "clients have sent one")]
    public void A_password_that_Holdfast_would_refuse_is_a_problem(string url, string yaml, bool isProblem, string? note)
    {
        using Callers callers = new(("wiki", "read", []));

        var (report, file) = Check(
            url,
            yaml.Replace("ACCESS", callers.Path, StringComparison.Ordinal),
            new() { HasLogins = true }
        );

        Assert.Equal(isProblem ? 1 : 0, report.Problems.Count);
        Assert.Equal(isProblem, file.Contains("redis.password_file: ", StringComparison.Ordinal));
        Assert.Equal(note is null ? 0 : 1, report.Notes.Count);
        Assert.All(report.Notes, text => Assert.Contains(note!, text, StringComparison.Ordinal));
        Assert.DoesNotMatch("secret|other|wiki-token", file);
    }

    [Theory]
    [InlineData("allkeys-lru", 3, "", 1, 0)]
    [InlineData("allkeys-lru", 3, "redis.default_ttl: 0", 1, 0)]
    [InlineData("allkeys-lru", 3, "redis.default_ttl: 1d", 0, 1)]
    [InlineData("allkeys-lru", 0, "", 0, 0)]
    [InlineData(null, 3, "", 0, 0)]
    public void Keys_that_only_eviction_removes_are_a_problem(string? policy, int keys, string yaml, int problems, int notes)
    {
        var (report, file) = Check("redis://old", yaml, new() { Eviction = policy, KeysWithoutTtl = keys });

        Assert.Equal((problems, notes), (report.Problems.Count, report.Notes.Count));
        Assert.Equal(problems == 1, file.Contains("redis.default_ttl: 30d", StringComparison.Ordinal));
    }

    [Fact]
    public void A_site_that_has_not_listed_yet_learns_that_listing_is_off()
    {
        var (report, file) = Check("redis://old", "", new() { KeysWithoutTtl = 1 }, canList: true);

        Assert.Matches("SCAN and KEYS will be refused.*TYPO3.*holdfast listing-key", Assert.Single(report.Notes));
        Assert.DoesNotContain("listing", file, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("redis://old", "redis.listen_port: 6379", "redis://old:6379")]
    [InlineData("redis://localhost", "redis.listen_port: 6380", "redis://localhost:6379")]
    [InlineData("rediss://mover:@old:6380", "redis.listen_port: 6379", "rediss://mover:@old:6380")]
    [InlineData("redis+sentinel://localhost/shop", "redis.sentinel_port: 26380", "redis+sentinel://localhost:26379/shop")]
    [InlineData("unix:///run/redis.sock", "redis.socket: /run/holdfast/redis.sock", "unix:///run/redis.sock")]
    public void The_proposed_configuration_loads_and_keeps_the_given_settings(string url, string listener, string from)
    {
        var (_, file) = Check(url, "limits.max_value_bytes: 2MiB", new() { NeedsListing = true });

        var loaded = Reading.Load(file);

        Assert.Contains(listener, file, StringComparison.Ordinal);
        Assert.Empty(loaded.Warnings);
        Assert.Equal(
            (from, 2 * 1024 * 1024, SettingsCheck.ListingKeyFile),
            (loaded.Options.Move.From, loaded.Options.Limits.MaxValueBytes, loaded.Options.ListingKeyFile)
        );
    }

    [Theory]
    [InlineData("Ex", true, true, null)]
    [InlineData("Kg", true, true, "sends only 'del' and 'expired'")]
    [InlineData("Egx", false, false, null)]
    [InlineData("", true, false, null)]
    [InlineData(null, true, false, "does not tell its notify-keyspace-events")]
    public void Key_events_that_a_subscriber_would_miss_are_a_problem(
        string? letters,
        bool hasSubscribers,
        bool isProblem,
        string? note
    )
    {
        var events = letters is null ? null : KeyEventClasses.Parse(letters);

        var (report, file) = Check(
            "redis://old",
            "",
            new()
            {
                HasSubscribers = hasSubscribers,
                Setup = new() { KeyEvents = events },
            }
        );

        Assert.Equal(isProblem, report.Problems.Count > 0);
        Assert.Equal(isProblem ? events!.Letters : null, Reading.Load(file).Options.Redis.NotifyKeyspaceEvents);
        Assert.Equal(note is null ? 0 : 1, report.Notes.Count);
        Assert.All(report.Notes, text => Assert.Contains(note!, text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_site_that_waits_for_expired_keys_needs_the_listing_key()
    {
        var (report, file) = Check(
            "redis://old",
            "redis.notify_keyspace_events: Ex",
            new() { HasSubscribers = true },
            canList: true
        );

        Assert.Contains(
            "'expired' would come only when a command meets its key",
            Assert.Single(report.Problems),
            StringComparison.Ordinal
        );
        Assert.Equal(SettingsCheck.ListingKeyFile, Reading.Load(file).Options.ListingKeyFile);
    }

    [Theory]
    [InlineData("redis://old")]
    [InlineData("unix:///run/redis.sock")]
    public void The_configuration_has_each_way_to_the_old_store_whatever_the_check_has_used(string url)
    {
        OldSetup setup = new()
        {
            HasSocket = true,
            HasPort = true,
            HasSentinels = true,
        };

        var redis = Reading.Load(Check(url, "", new() { Setup = setup }).File).Options.Redis;

        Assert.Equal((6379, "/run/holdfast/redis.sock", 26379), (redis.ListenPort, redis.Socket, redis.SentinelPort));
    }

    [Theory]
    [InlineData(
        "shop on #ab ~shop:* ~cart:?* &* +@all",
        "shop --ask-password --rights read,write,delete --prefix shop: --prefix cart:"
    )]
    [InlineData("a@b on #ab %R~* +@all", "a_b --ask-password --rights read")]
    [InlineData("shop on nopass -@all (~a$b* +@read)", "shop --ask-password --rights read --prefix a")]
    [InlineData("retired off #ab ~* +@all", null)]
    [InlineData("replica on #ab +psync", null)]
    public void An_ACL_user_with_keys_gets_a_command(string rules, string? command) =>
        Assert.Equal(
            command is null ? null : $"holdfast token {command} --add-to f",
            AclUser.Parse($"user {rules}")?.ToCommand("f")
        );

    [Fact]
    public void A_store_that_hides_its_users_is_a_note() =>
        Assert.Matches(
            "does not tell its ACL users",
            Assert.Single(Check("redis://old", "", new() { Clients = new() { Users = null } }).Report.Notes)
        );

    [Theory]
    [InlineData(16, 15, 16)]
    [InlineData(256, 3, 256)]
    [InlineData(0, 40, 41)]
    [InlineData(5000, 0, 1024)]
    public void The_configuration_has_the_databases_of_the_old_store(int told, int lastWithKeys, int proposed)
    {
        var (_, file) = Check(
            "redis://old",
            "",
            new()
            {
                LastDatabase = lastWithKeys,
                Setup = new() { DatabaseCount = told },
            }
        );

        Assert.Equal(proposed, Reading.Load(file).Options.Redis.DatabaseCount);
    }

    private static (CheckReport Report, string File) Check(string url, string yaml, OldHabits habits, bool canList = false)
    {
        var given = Reading.Load($"move.from: '{url}'\n{yaml}");
        CheckReport report = new("old");
        var intake = Intake.Of(given.Options.Limits, given.Options.Redis, (_, _) => canList ? null : new("no list", "None."));
        new SettingsCheck(given.Options, AccessControl.Create(given.Options.Access, TimeProvider.System), intake, report).Run(
            habits
        );
        return (report, string.Join('\n', ProposedSetting.AddTo(given, report.Settings)));
    }
}
