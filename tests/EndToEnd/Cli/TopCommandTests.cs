using System.Text;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary><c>holdfast top</c> beside a server and a client that writes one key all the time.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class TopCommandTests : IDisposable
{
    private const string Busy = @"(?m)^ +POST +201 +[1-9][\d.]* *$";

    private const string Yaml = """
        base_uri: /sessions/v1/
        listen_address: 127.0.0.1
        listen_port: 0
        admin: {listen_port: 0}
        canary: {interval: 0s}
        session_loss: {sentinel_interval: 0s}
        storage: {embedded: {path: data, min_free_bytes: 0}}
        shutdown: {drain: 0s}
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Top_shows_the_requests_and_their_writer_and_no_key()
    {
        _folder.Write("one.yaml", Yaml);
        await using var server = HoldfastProcess.Start(_folder.Path, ["serve", "--config", "one.yaml"]);
        var (main, admin) = await server.ServingAsync();
        using HttpClient client = new();
        using CancellationTokenSource enough = new();
        var writing = OverwriteAsync(client, main, enough.Token);

        var (exitCode, output, error) = (0, "", "");
        await Eventually.TrueAsync(
            async () =>
            {
                (exitCode, output, error) = await HoldfastProcess.RunAsync(_folder.Path, ["top", "--once", "--admin", admin.ToString()]);
                return exitCode != 0 || Regex.IsMatch(output, Busy); // once the server counts writes
            },
            "writes");
        await enough.CancelAsync();
        await writing;

        Assert.Equal((0, ""), (exitCode, error));
        Assert.Matches(Busy, output);
        Assert.Matches(@"(?m)^ +127\.0\.0\.1 +http +[1-9][\d,]* +100 % +[\d.]+ [KM]iB +\? *$", output);
        Assert.Matches(@"(?m)^ +others +[1-9][\d,]* +[1-9][\d,]* +[\d.]+ [KM]iB +\d+ % +\d+ % *$", output); // one key proves no prefix
        Assert.DoesNotContain('\x1b', output);
        Assert.DoesNotContain("busy", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Top_shows_Redis_commands_by_their_names()
    {
        await using var server = await Acceptance.HoldfastProcess.StartAsync(_folder.Combine("data"), environment: ("HOLDFAST__REDIS__LISTEN_PORT", "0"));
        await using var redis = await RedisSocket.ConnectAsync(server.Redis!);
        var output = "";

        await Eventually.TrueAsync(
            async () =>
            {
                var top = HoldfastProcess.RunAsync(_folder.Path, ["top", "--once", "--admin", server.Admin.ToString()]);
                while (!top.IsCompleted)
                {
                    await redis.PipelineAsync("SETEX busy 60 v", "GET missing");
                    await Task.WhenAny(top, Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System));
                }

                return Regex.IsMatch(output = (await top).Output, @"(?m)^ +SETEX +ok +[\d.]+");
            },
            "the rate of SETEX");

        Assert.DoesNotMatch("POST|GET +404", output);
    }

    /// <summary>The table is drawn again every two seconds until Ctrl-C.</summary>
    [Fact]
    public async Task On_a_terminal_it_draws_itself_anew_until_it_is_interrupted()
    {
        _folder.Write("one.yaml", Yaml);
        await using var server = HoldfastProcess.Start(_folder.Path, ["serve", "--config", "one.yaml"]);
        var (main, admin) = await server.ServingAsync();
        using HttpClient client = new();
        using CancellationTokenSource enough = new();
        var writing = OverwriteAsync(client, main, enough.Token);
        using HoldfastOnTerminal terminal = new($"top --admin {admin}", columns: 110, rows: 40);
        var top = terminal.Process;
        using CancellationTokenSource ceiling = Eventually.CancelAtLimit();
        try
        {
            var drawn = "";
            for (var i = 0; i < 3; i++)
            {
                drawn += await ReadUntilAsync(top.StandardOutput, "requests/s", ceiling.Token);
                drawn += await ReadUntilAsync(top.StandardOutput, "201", ceiling.Token);
            }

            Assert.Matches("\u001b\\[[0-9]*A", drawn); // upwards: drawn over, and not printed below
            Assert.DoesNotContain("busy", drawn, StringComparison.Ordinal);

            var rest = top.StandardOutput.ReadToEndAsync(ceiling.Token);
            await top.StandardInput.WriteAsync("\u0003");
            await top.StandardInput.FlushAsync(ceiling.Token);
            await rest.WithinLimitAsync();
            await top.EndAsync();
            Assert.Equal(0, top.ExitCode);
        }
        finally
        {
            await enough.CancelAsync();
            await writing;
        }
    }

    private static async Task<string> ReadUntilAsync(StreamReader output, string text, CancellationToken cancellation)
    {
        StringBuilder read = new();
        var buffer = new char[4_096];
        while (!read.ToString().Contains(text, StringComparison.Ordinal))
        {
            var count = await output.ReadAsync(buffer, cancellation);
            Assert.True(count > 0, $"it ended: {read}");
            read.Append(buffer, 0, count);
        }

        return read.ToString();
    }

    private static Uri Session(Uri main, string id) => new(main, $"sessions/v1/wiki%3AMWSession%3A{id}");

    private static async Task OverwriteAsync(HttpClient client, Uri main, CancellationToken enough)
    {
        while (!enough.IsCancellationRequested)
        {
            using var answer = await client.PostAsync(Session(main, "busy"), new ByteArrayContent(new byte[2_048]), CancellationToken.None);
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, CancellationToken.None);
        }
    }
}
