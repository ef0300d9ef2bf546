using Holdfast.Access;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Access;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LastTokenTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Deleting_its_line_revokes_it_and_opens_nothing_also_after_a_restart(bool emptiesFile)
    {
        using TemporaryFolder folder = new();
        var (path, line) = (folder.Combine("access"), AccessList.Format("wiki", "token"u8, "read", []));
        Assert.Empty(AccessFile.Add(path, line));
        await using var running = await EmbeddedServer.StartAsync(options => options.AccessFile = path);
        await using var open = await running.ConnectAsync();
        Assert.Equal(["+OK", "$-1"], await open.PipelineAsync("AUTH token", "GET k"));

        File.WriteAllLines(path, emptiesFile ? [] : File.ReadAllLines(path).Except([line]));
        running.Server.Reload();

        Assert.StartsWith("-NOAUTH", await open.AskAsync("GET", "k"));
        await using var restarted = await EmbeddedServer.StartAsync(options => options.AccessFile = path);
        foreach (var server in new[] { running, restarted })
        {
            Assert.Equal(401, (await server.SendAsync("GET", "k", null, "Authorization: Bearer token")).Status);
            Assert.Equal(401, (await server.SendAsync("GET", "k")).Status);
            Assert.Contains("lists no caller", await server.ReadStatusAsync());
        }
    }
}
