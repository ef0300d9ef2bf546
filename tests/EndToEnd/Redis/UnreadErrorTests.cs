using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>phpredis 5 leaves the error of some commands unread.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class UnreadErrorTests
{
    /// <summary>Each call is a page of its own on one persistent connection. It may fail, but must not get another user's session.</summary>
    private const string Pages = """
        <?php
        function page(callable $work) {
            try {
                $redis = new Redis();
                $redis->pconnect('127.0.0.1', (int)$GLOBALS['argv'][1]);
                return $work($redis);
            } catch (RedisException) {
                return false;
            }
        }
        $refused = [fn ($redis) => $redis->scan($cursor), fn ($redis) => $redis->zscan('z', $cursor), fn ($redis) => $redis->acl('LOG')];
        foreach ($refused as $command) {
            page($command);
            foreach (['alice', 'bob', 'carol', 'alice'] as $user) {
                echo $user, '=', page(fn ($redis) => $redis->get($user)), "\n";
            }
        }
        """;

    [Fact]
    public async Task After_a_refused_command_no_user_gets_the_session_of_another()
    {
        await ForeignProgram.RequireAsync("php", "--ri", "redis");
        using TemporaryFolder folder = new();
        await using var holdfast = await Moves.StartEmbeddedAsync(folder, from: null);
        await holdfast.Redis!.AskAsync("MSET alice alice bob bob carol carol");

        var (_, printed) = await ForeignProgram.RunAsync(
            folder.Path,
            "php",
            [
                "-d",
                "redis.pconnect.pooling_enabled=0",
                "-d",
                "error_reporting=0",
                folder.Write("pages.php", Pages),
                $"{holdfast.Redis!.Port}",
            ]
        );

        var pages = printed.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.All(pages, page => Assert.Matches(@"^(\w+)=(\1)?$", page));
        Assert.Equal(3, pages.Where((page, index) => index % 4 == 3 && page == "alice=alice").Count());
    }
}
