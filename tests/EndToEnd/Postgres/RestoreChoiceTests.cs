using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The operator restores a dump or a base backup, and then chooses with the real program.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RestoreChoiceTests
{
    [Theory]
    [InlineData(true, "sessions end-all --yes", 0)]
    [InlineData(false, "accept-storage", 2)]
    public async Task Nothing_is_served_before_the_choice(bool isRunning, string choice, int sessions)
    {
        await using var server = await RealPostgres.StartPrimaryAsync();
        var url = RealPostgres.UrlOf(server.Address);
        await using (var first = await HoldfastProcess.StartOnPostgresAsync(url))
        {
            await first.Redis!.AskAsync("MSET alice in bob in");
            await server.WaitUntilAsync("SELECT EXISTS (SELECT FROM holdfast_receipts WHERE outcomes = '{}')");
            await server.RunAsync("pg_dump", "--format=custom", "-f", "dump", url);
            Assert.Equal(1, await first.Redis!.AskNumberAsync("DEL alice"));
            if (isRunning)
            {
                await server.RunAsync("pg_restore", "--clean", "-d", url, "dump");
                await UntilBehindAsync(first);
            }
        }

        if (!isRunning)
        {
            await server.RunAsync("pg_restore", "--clean", "-d", url, "dump");
        }

        await using var holdfast = await HoldfastProcess.StartUnreadyOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        var read = client.AskAsync("EXISTS", "alice", "bob");
        await UntilBehindAsync(holdfast);
        Assert.Contains(
            "leave out --database",
            (await holdfast.RunAsync("sessions", "end-all", "--yes", "--database", "0")).Output
        );
        Assert.False(read.IsCompleted);

        var (exitCode, output) = await holdfast.RunAsync(choice.Split(' '));

        Assert.True(exitCode == 0, output);
        Assert.Equal($":{sessions}\r\n", await read);
        Assert.Equal(sessions > 0, output.Contains("serve the restored sessions", StringComparison.Ordinal));
        Assert.StartsWith("All proxies now use", (await holdfast.RunAsync("accept-storage")).Output);
        await using var later = await HoldfastProcess.StartOnPostgresAsync(url);
        Assert.Equal(sessions, await later.Redis!.AskNumberAsync("EXISTS alice bob"));
    }

    [Theory]
    [InlineData(true, "", "sessions end-all --yes", 0)]
    [InlineData(false, "recovery_target = immediate", "accept-storage", 2)]
    public async Task A_restore_to_a_point_in_time_waits_for_the_choice_once(
        bool isRunning,
        string target,
        string choice,
        int sessions
    )
    {
        await using var server = await RealPostgres.StartPrimaryAsync();
        await using Route name = new(server.Port);
        var url = RealPostgres.UrlOf(name.Address);
        await using var first = await HoldfastProcess.StartOnPostgresAsync(url);
        await first.Redis!.AskAsync("MSET alice in bob in");
        await server.WaitUntilAsync("SELECT EXISTS (SELECT FROM holdfast_receipts WHERE outcomes = '{}' AND batch = 1)");
        await using var restored = await server.BackUpAsync();
        await restored.RecoverAsync(target);
        Assert.Equal(1, await first.Redis!.AskNumberAsync("DEL alice"));

        await (isRunning ? Task.CompletedTask : first.KillAsync());
        await server.StopAsync();
        name.MoveTo(restored.Port);
        if (isRunning)
        {
            // Only this instance knows of the logout, so it must leave its doubt for the next one.
            await UntilBehindAsync(first);
            await restored.WaitUntilAsync("SELECT EXISTS (SELECT FROM holdfast_receipts WHERE outcomes = '{}' AND batch = 0)");
            await first.KillAsync();
        }

        await using (var holdfast = await HoldfastProcess.StartUnreadyOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout))
        await using (var client = await RedisSocket.ConnectAsync(holdfast.Redis!))
        {
            var read = client.AskAsync("EXISTS", "alice", "bob");
            await UntilBehindAsync(holdfast);
            Assert.False(read.IsCompleted);

            var (exitCode, output) = await holdfast.RunAsync(choice.Split(' '));

            Assert.True(exitCode == 0, output);
            Assert.Equal($":{sessions}\r\n", await read);
        }

        // The recovery target stays in the server's settings.
        await restored.RestartWithAsync();
        await using var later = await HoldfastProcess.StartOnPostgresAsync(url);
        Assert.Equal(sessions, await later.Redis!.AskNumberAsync("EXISTS alice bob"));
    }

    private static Task UntilBehindAsync(HoldfastProcess holdfast) =>
        Eventually.TrueAsync(
            async () => (await holdfast.RunAsync("status")).Output.Contains("accept-storage", StringComparison.Ordinal),
            "the remedy"
        );
}
