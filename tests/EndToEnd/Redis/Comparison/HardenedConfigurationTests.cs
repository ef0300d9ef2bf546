using System.Text;
using Holdfast.Access;
using Holdfast.Protocols.Redis.Commands;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Holdfast and a real Redis get the same users and renamed commands, and must allow the same.</summary>
public sealed class HardenedConfigurationTests
{
    /// <summary>The hash of "secret".</summary>
    private const string Hash = "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";

    /// <summary>None has a wrong name with the password of <c>default</c>, because <c>redis.password</c> holds for any name.</summary>
    private static readonly string[] s_logins = ["PING", "AUTH secret", "AUTH other", "AUTH apps", "AUTH app apps", "AUTH app x"];

    private static readonly string[] s_commands =
    [
        "SET sess:1 in",
        "GET sess:1",
        "GET cart:1",
        "HSET sess:2 a 1",
        "DEL sess:1",
        "KEYS sess:*",
        "INFO server",
        "CONFIG GET timeout",
        "hidden GET timeout",
        "CLIENT ID",
        "CLIENT LIST",
        "PUBLISH sess:news 1",
        "PUBLISH chat 1",
        "EVAL return(redis.call('keys','sess:*')) 0",
        "EVAL return(redis.call('find','sess:*')) 0",
        "SCAN 0", // the last one, because Holdfast closes the connection if it refuses a scan
    ];

    private static readonly string[] s_subscriptions =
    [
        "SUBSCRIBE chat",
        "SUBSCRIBE __keyevent@0__:del",
        "PSUBSCRIBE sess:*",
        "PSUBSCRIBE sess:a*",
        "PSUBSCRIBE __keyevent*",
    ];

    [Theory]
    [InlineData("user default on >secret ~* &* +@all")]
    [InlineData($"requirepass \"secret\"\nuser default on #{Hash} ~* &* +@all")]
    [InlineData($"requirepass other\nuser default on sanitize-payload #{Hash} ~* &* +@all")]
    [InlineData("user default on >secret >other allkeys allcommands -@dangerous +info")]
    [InlineData("user default off\nuser app on >apps ~sess:* &* -@all +@read +@write +@connection -@admin -del")]
    [InlineData("requirepass secret\nuser app on >apps %R~sess:* +@all -@admin -client|id")]
    [InlineData("requirepass secret\nuser app on >apps %R~sess:* &* +@all -@admin")]
    [InlineData("requirepass secret\nuser app on >apps %R~sess:* &ch?t +@all -@admin")]
    [InlineData("user app on >apps ~sess:* +get +set +ping")]
    [InlineData("user default on >secret ~sess:* &ch?t +@all\nuser app on >apps ~sess:* &* +@all")]
    [InlineData("user default on >secret ~* &sess:* +@all")]
    [InlineData("user default on > ~* &* +@all")]
    [InlineData("user default on nopass ~sess:* +@fast\nuser app on nopass ~* &* +@all")]
    [InlineData("rename-command CONFIG hidden\nrename-command KEYS find\nrename-command DEBUG \"\"\nrename-command DEL ''")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_login_may_do_the_same_as_on_Redis(string lines)
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/redis-server");
        using TemporaryFolder folder = new();
        var (ofRedis, ofHoldfast) = (folder.Combine("redis.sock"), folder.Combine("holdfast.sock"));
        var file = folder.Write("redis.conf", $"port 0\nsave \"\"\n{lines}\n");
        using var redis = ForeignProgram.Start(folder.Path, "/usr/bin/redis-server", [file, "--unixsocket", ofRedis]);
        await using var holdfast = Testing.HoldfastProcess.Start(
            folder.Path,
            ["serve", "--redis-server", file, "--unixsocket", ofHoldfast],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await Eventually.TrueAsync(
            () => holdfast.HasExited || (holdfast.Error.Contains("Ctrl+C", StringComparison.Ordinal) && File.Exists(ofRedis)),
            "both servers"
        );
        Assert.False(holdfast.HasExited, holdfast.Error);

        Assert.Equal(await ListAllowedAsync(ofRedis), await ListAllowedAsync(ofHoldfast));
        Assert.DoesNotContain(Hash, holdfast.Error + holdfast.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_that_Redis_ignores_beside_an_aclfile_stops_the_start()
    {
        using TemporaryFolder folder = new();
        string[] flags = ["--requirepass", "secret", "--aclfile", folder.Write("users.acl", "user app on >apps ~* +@all\n")];
        using var redis = await RealRedis.StartAsync(flags);
        await using var client = await RedisSocket.ConnectAsync(redis.Address);

        var (exitCode, _, error) = await Testing.HoldfastProcess.RunAsync(
            folder.Path,
            ["config", "check", "--redis-server", .. flags]
        );

        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "sess:1", "in"));
        Assert.Equal(78, exitCode);
        Assert.Contains("Redis ignores requirepass", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_command_has_the_categories_that_Redis_gives_it()
    {
        using var redis = await RealRedis.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(redis.Address);
        Dictionary<string, string[]> members = [];
        foreach (var category in StringsOf(await client.AskAsync("ACL", "CAT")))
        {
            Assert.True(AclCategories.Exists(category), category);
            members[category] = StringsOf(await client.AskAsync("ACL", "CAT", category));
        }

        var differences =
            from name in members.Values.SelectMany(names => names).Distinct()
            let words = name.Split('|')
            let row = CommandTable.Find(Encoding.ASCII.GetBytes(words[0]))
            where row is not null && words is not [_, "help"] && (words.Length == 2 || !members["slow"].Contains($"{name}|help"))
            from category in members
            where category.Value.Contains(name) != AclCategories.Has(category.Key, words[0], words.ElementAtOrDefault(1))
            select $"{name} in @{category.Key}";
        Assert.Empty(differences);

        static string[] StringsOf(string reply) => [.. reply.Split("\r\n").Where(line => line is [not ('*' or '$'), ..])];
    }

    /// <summary>Says for each login which commands get no error.</summary>
    private static async Task<List<string>> ListAllowedAsync(string socket)
    {
        List<string> allowed = [];
        foreach (var login in s_logins)
        {
            await using var client = await RedisSocket.ConnectAsync(new Uri($"unix://{socket}"));
            var isLoggedIn = (await client.AskAsync(login.Split(' ')))[0] != '-';
            allowed.Add($"{login}: {(login.Count(letter => letter == ' ') == 2 && isLoggedIn ? "accepted" : "")}");
            foreach (var command in s_commands)
            {
                if ((await client.AskAsync(command.Split(' ')))[0] != '-')
                {
                    allowed.Add($"{login}: {command}");
                }
            }

            // Each on a connection of its own, because a subscriber takes no other commands.
            foreach (var subscription in s_subscriptions)
            {
                await using var subscriber = await RedisSocket.ConnectAsync(new Uri($"unix://{socket}"));
                await subscriber.AskAsync(login.Split(' '));
                allowed.Add($"{login}: {subscription} {(await subscriber.AskAsync(subscription.Split(' ')))[0]}");
            }
        }

        return allowed;
    }
}
