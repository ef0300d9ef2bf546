using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>Debian's unit and <c>redis.conf</c> for Redis under a real systemd, with the override of the manual.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class UnitOfRedisTests : IDisposable
{
    private const string Unit = "redis-server";
    private const string DebianUnit = $"/lib/systemd/system/{Unit}.service";

    private readonly TemporaryFolder _folder = new();
    private readonly int _port = Ports.Free();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_serves_when_systemd_has_started_it_and_keeps_its_sessions_through_a_restart()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to read Debian's redis.conf");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/redis-server");
        var program = Path.Combine(AppContext.BaseDirectory, "holdfast");
        await InstallAsync(program);
        await using var systemd = await RealSystemd.BootAsShippedAsync(_folder.Path, program, Unit);

        await systemd.RunAsync("start", Unit);
        Assert.Equal("+OK\r\n", await AskAsync("SET", "session", "alice"));

        await systemd.RunAsync("restart", Unit);
        Assert.Equal("$5\r\nalice\r\n", await AskAsync("GET", "session"));
    }

    private async Task InstallAsync(string program)
    {
        var overrides = Directory.CreateDirectory(_folder.Combine($"units/{Unit}.service.d")).FullName;
        var data = Directory.CreateDirectory(_folder.Combine("data")).FullName;
        File.Copy(DebianUnit, _folder.Combine($"units/{Unit}.service"));
        var settings = _folder.Write(
            "redis.conf",
            $"{await File.ReadAllTextAsync("/etc/redis/redis.conf")}\nport {_port}\ndir {data}\n"
        );

        var page = await File.ReadAllTextAsync(RepositoryRoot.Combine("docs", "reference", "redis-server.md"));
        await File.WriteAllTextAsync(
            Path.Combine(overrides, "manual.conf"),
            Assert
                .Single(Regex.Matches(page, "```ini\n(.*?)```", RegexOptions.Singleline))
                .Groups[1]
                .Value.Replace("/usr/lib/holdfast/holdfast", program, StringComparison.Ordinal)
                .Replace("/etc/redis/redis.conf", settings, StringComparison.Ordinal)
        );

        // The program, its runtime and its files lie in folders that the unit hides, and that the user redis may not enter.
        var runtime = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        await File.WriteAllTextAsync(
            Path.Combine(overrides, "test.conf"),
            $"""
            [Service]
            User=
            Group=
            PrivateTmp=no
            ProtectHome=no
            ReadWritePaths={_folder.Path}
            ExecPaths={AppContext.BaseDirectory} {runtime}
            StandardOutput=append:{_folder.Combine("holdfast.log")}
            TimeoutStartSec=infinity
            Environment=HOLDFAST__ADMIN__LISTEN_PORT=0 {HoldfastProcess.LongDeadline.Name}={HoldfastProcess.LongDeadline.Value}
            """
        );
    }

    private async Task<string> AskAsync(params string[] command)
    {
        await using var client = await RedisSocket.ConnectAsync(new Uri($"redis://127.0.0.1:{_port}"));
        return await client.AskAsync(command);
    }
}
