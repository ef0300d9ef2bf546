using Holdfast.Admin;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Tests.Http;
using Holdfast.Tests.Watching;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class EndAllEndpointTests
{
    private readonly RecordingLog _log = new();

    [Theory]
    [InlineData(false, -1, 400, "from 0 to 15")]
    [InlineData(false, 16, 400, "from 0 to 15")]
    [InlineData(true, 1, 400, "send FLUSHDB")]
    [InlineData(true, null, 409, "cannot end all sessions now")]
    public async Task What_cannot_be_ended_is_refused(bool isPlain, int? database, int status, string reason)
    {
        CountedStore store = new() { IsPlain = isPlain };

        var refusal = await EndAllAsync(store, database);

        Assert.Equal((status, 0), (refusal.Status, store.CommitCalls));
        Assert.Contains(reason, refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flush_that_failed_is_an_error_and_an_event()
    {
        var failure = await EndAllAsync(new() { Commits = WriteResult.Unavailable("away") }, database: 2);

        Assert.Equal(502, failure.Status);
        Assert.StartsWith("An operator tried to end all sessions of database 2: ", _log.Lines[^1].Text, StringComparison.Ordinal);
        Assert.DoesNotContain(_log.Lines, line => line.Id == 710);
    }

    [Fact]
    public async Task The_admin_port_ends_no_session()
    {
        await using var server = await TestServer.StartAsync();

        var body = """{"database": null}"""u8.ToArray();
        var answer = await RawClient.SendOnceAsync(server.AdminAddress, "POST", AdminApi.EndAll.Path, body);

        Assert.Equal(403, answer.Status);
    }

    private async Task<AdminProblem> EndAllAsync(CountedStore store, int? database)
    {
        using MeasuredMeters meters = new();
        EndAllEndpoint endpoint = new(
            TestService.Create(TestServer.Options().Sessions, store, meters, TimeProvider.System, _log)
        );
        return (await Assert.ThrowsAsync<AdminException>(() => endpoint.EndAllAsync(new(database)))).Problem;
    }
}
