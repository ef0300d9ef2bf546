using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Two Socket.IO servers with their Redis adapter, each on an instance of its own.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SocketIoTests
{
    [Fact]
    public async Task One_server_logs_out_the_users_of_the_other_also_after_a_kill()
    {
        var folder = ForeignProgram.Folder("socketio");
        await ForeignProgram.RequireNodePackagesAsync(folder);
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var site = await MessagingSite.StartAsync(RealPostgres.UrlOf(postgres.Address));
        using var servers = ForeignProgram.Start(folder, "node", ["logout.js", $"{site.One.Port}", $"{site.Other.Port}"]);
        using var limit = Eventually.CancelAtLimit();

        await servers.SayAsync("kim");
        await servers.WaitForAsync("logged out kim", limit.Token);
        await site.KillAsync(0);
        await site.StartAsync(0);
        await servers.SayAsync("lee");
        await servers.WaitForAsync("logged out lee", limit.Token);

        Assert.DoesNotContain("Refused a request", site.Output, StringComparison.Ordinal);
    }
}
