using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Proxying;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>The session handler of phpredis 5 ignores the reply to SELECT. Version 6 fails, but leaves the connection in its pool.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class IgnoredSelectTests
{
    /// <summary>Pages of two sites in one process, which share its pool of connections. The visitor shows both the same cookie.</summary>
    private const string Pages = """
        <?php
        ini_set('session.save_handler', 'redis');
        foreach (['', 'database=16', 'database=16&persistent=1', 'persistent=1'] as $site) {
            session_save_path("tcp://$argv[1]?$site");
            session_id('cookie');
            try {
                $seen[] = session_start() ? $_SESSION['user'] ??= 'alice' : 'failed';
                session_write_close();
            } catch (RedisException $error) {
                $seen[] = strtok($error->getMessage(), ' ');
                session_abort();
            }
        }
        echo implode(' ', $seen);
        """;

    [Fact]
    public async Task A_site_with_a_refused_database_fails_and_shares_no_login_with_the_site_in_database_0()
    {
        await ForeignProgram.RequireAsync("php", "--ri", "redis");
        var (_, version) = await ForeignProgram.RunAsync(".", "php", "-r", "echo phpversion('redis');");
        using TemporaryFolder folder = new();
        await using var instance = await Moves.StartEmbeddedAsync(folder, from: null);
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);
        var pages = folder.Write("pages.php", Pages);

        foreach (var address in (Uri[])[instance.Redis!, proxy.Redis])
        {
            var (_, printed) = await ForeignProgram.RunAsync(
                folder.Path,
                "php",
                ["-d", "error_reporting=0", pages, address.Authority]
            );

            Assert.Equal(version.Trim().StartsWith('5') ? "alice NODB NODB alice" : "alice failed failed alice", printed.Trim());
        }
    }
}
