using Holdfast.Health;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Health;

public sealed class StorageProbeTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly RecordingLog _log = new();

    [Fact]
    public async Task A_read_that_throws_is_logged_and_counts_as_a_failure()
    {
        await using ScriptedStore store = new();
        var probe = await StartAsync(store);
        store.OnGet = _ => throw new InvalidOperationException();

        await probe.RefreshAsync(isOutdated: true);

        Assert.False(probe.CanReadPromptly);
        Assert.Contains("a fault of this program", Assert.Single(_log.Lines).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_pool_and_proxies_share_one_read_and_both_see_it_hang()
    {
        await using ScriptedStore store = new();
        var probe = await StartAsync(store);
        TaskCompletionSource<ReadResult> answer = new();
        store.OnGet = _ => new(answer.Task);

        var reading = probe.RefreshAsync(isOutdated: true);
        await Eventually.TrueAsync(() => store.Reads == 2, "the second read");
        Assert.True(probe.CanReadPromptly);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Same(reading, probe.RefreshAsync());
        Assert.Equal((false, (false, true)), (probe.CanReadPromptly, probe.TakeProgress()));
        answer.SetResult(ReadResult.NotFound);
        await reading;
        Assert.Equal((false, (true, false)), (probe.CanReadPromptly, probe.TakeProgress()));
        await probe.RefreshAsync();
        Assert.True(probe.CanReadPromptly);
    }

    [Fact]
    public async Task A_move_without_its_store_counts_for_every_judge()
    {
        await using ScriptedStore store = new();
        var move = StoreHealth.Healthy;
        var probe = await StartAsync(store, () => move);

        move = StoreHealth.Unhealthy("lost");
        probe.NoteServedRead();
        await probe.RefreshAsync(isOutdated: true);

        Assert.Equal(StoreHealth.Healthy, await probe.AskEngineAsync(default));
        Assert.Equal(("lost", false, (false, true)), (probe.Health.Reason, probe.CanReadPromptly, probe.TakeProgress()));
    }

    [Fact]
    public async Task A_new_storage_is_readable_for_proxies_only_after_the_attempt_to_give_it_an_id()
    {
        await using ScriptedStore store = new();
        TaskCompletionSource<WriteResult> creation = new();
        store.OnSet = _ => new(creation.Task);
        var health = TestInstance.CreateHealth(store, _time, NullLogger.Instance);
        SelfReport report = new(store, health, readIds: null, () => default, TimeProvider.System, _log, default);
        await health.Probe.RefreshAsync();

        Assert.False((await report.ReadAsync()).CanRead);
        creation.SetResult(WriteResult.OutOfSpace("full"));
        await report.FindingId;
        Assert.True((await report.ReadAsync()).CanRead);
    }

    private async Task<StorageProbe> StartAsync(ScriptedStore store, Func<StoreHealth>? readMove = null)
    {
        StorageProbe probe = new(
            store,
            readMove ?? (() => StoreHealth.Healthy),
            hasPeers: true,
            routed: null,
            _time,
            _log,
            default
        );
        await probe.RefreshAsync();
        Assert.Equal((true, (true, false)), (probe.CanReadPromptly, probe.TakeProgress()));
        return probe;
    }
}
