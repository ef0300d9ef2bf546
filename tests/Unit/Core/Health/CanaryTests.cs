using Holdfast.Health;
using Holdfast.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Health;

public sealed class CanaryTests : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private readonly ScriptedStore _store = new();
    private readonly FakeTimeProvider _time = new();
    private readonly RecordingLog _log = new();
    private readonly MeasuredMeters _meters = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<(string, IEntryStore)> _coordinators = [];
    private readonly Canary _canary;
    private readonly Task _running;

    public CanaryTests()
    {
        _canary = new Canary(new(s_interval, () => [.. _coordinators], new CheckKeys("x"), _meters, _time, _log));
        _running = _canary.RunAsync(_stopping.Token);
    }

    [Fact]
    public async Task No_key_collects_more_than_thirty_deleted_versions()
    {
        ScriptedStore a = Add("a");

        Pass(s_interval * 61);

        Assert.Equal([30, 30, 1], a.Written.GroupBy(key => Convert.ToHexString(key)).Select(writes => writes.Count()));
        await StopAsync();
    }

    [Fact]
    public async Task Each_coordinator_is_tried_once_an_interval()
    {
        ScriptedStore a = Add("a"), b = Add("b");

        Assert.Empty(a.Written);
        Pass(s_interval * 3);

        Assert.Equal(3, a.Written.Count);
        Assert.Equal(3, b.Written.Count);
        Assert.Equal(3, _meters.Read()["holdfast_canary_runs{coordinator=a,result=ok,step=none}"]);
        Assert.Equal(3, _meters.Read()["holdfast_canary_duration_seconds{coordinator=b}"]);
        Assert.Empty(_log.Lines);
        await StopAsync();
    }

    [Fact]
    public async Task A_failure_is_logged_when_it_begins_and_when_it_ends_and_counted_each_time()
    {
        ScriptedStore a = Add("a");
        _ = Add("b");
        a.OnGet = _ => new(ReadResult.Unavailable("no quorum"));
        Pass(s_interval * 4);
        a.OnGet = null;
        Pass(s_interval * 2);

        Assert.Equal(
            [
                (LogLevel.Warning, 500, "The canary through a fails at its step 'read': no quorum"),
                (LogLevel.Information, 501, "The canary through a succeeds again, after 4 failures"),
            ],
            _log.Lines);
        IReadOnlyDictionary<string, double> metrics = _meters.Read();
        Assert.Equal(4, metrics["holdfast_canary_runs{coordinator=a,result=failed,step=read}"]);
        Assert.Equal(2, metrics["holdfast_canary_runs{coordinator=a,result=ok,step=none}"]);
        Assert.Equal(0, metrics["holdfast_canary_runs{coordinator=b,result=failed,step=read}"]);
        Assert.Equal(6, metrics["holdfast_canary_runs{coordinator=b,result=ok,step=none}"]);
        await StopAsync();
    }

    [Fact]
    public async Task The_report_has_a_coordinator_from_its_second_failure_until_its_next_success()
    {
        ScriptedStore a = Add("a");
        a.OnDelete = _ => new(WriteResult.Unavailable("refused"));
        Pass(s_interval);
        Assert.Empty(_canary.Report().Failures);

        Pass(s_interval);
        Assert.Equal([new CanaryFailure("a", "delete", "refused")], _canary.Report().Failures);
        Assert.True(_canary.Report().AllFail);

        a.OnDelete = null;
        Pass(s_interval);
        Assert.Empty(_canary.Report().Failures);
        await StopAsync();
    }

    [Fact]
    public async Task A_coordinator_that_is_gone_leaves_the_counters()
    {
        _ = Add("a");
        _ = Add("b");
        Pass(s_interval);
        _coordinators.RemoveAt(0);
        Pass(s_interval);

        Assert.DoesNotContain(_meters.Read().Keys, series => series.StartsWith("holdfast_canary_runs{coordinator=a", StringComparison.Ordinal));
        Assert.Equal(2, _meters.Read()["holdfast_canary_runs{coordinator=b,result=ok,step=none}"]);
        await StopAsync();
    }

    [Fact]
    public async Task A_round_that_never_ends_makes_the_watch_old_and_a_failed_one_does_not()
    {
        TaskCompletionSource<ReadResult> hanging = new();
        ScriptedStore a = Add("a");
        a.OnGet = _ => new(ReadResult.Unavailable("no quorum"));
        Pass(s_interval * 3);
        Assert.InRange(_meters.Read()["holdfast_canary_age_seconds"], 0, 10);
        Assert.Equal(10, _meters.Read()["holdfast_canary_interval_seconds"]);

        a.OnGet = _ => new(hanging.Task);
        Pass(s_interval * 30);
        Assert.InRange(_meters.Read()["holdfast_canary_age_seconds"], 290, 310);
        hanging.SetResult(ReadResult.NotFound);
        await StopAsync();
    }

    [Fact]
    public async Task It_succeeds_and_leaves_nothing_behind()
    {
        Assert.Equal((CanaryStep.None, null), await CheckAsync());
        Assert.Single(_store.Written);
        Assert.Equal(0, _store.Count);
    }

    [Fact]
    public async Task A_write_that_is_not_acknowledged_fails_at_write()
    {
        _store.OnSet = _ => new(WriteResult.Unavailable("no quorum"));

        Assert.Equal((CanaryStep.Write, "no quorum"), await CheckAsync());
    }

    [Fact]
    public async Task A_full_disk_fails_at_write()
    {
        _store.OnSet = _ => new(WriteResult.OutOfSpace("full"));

        Assert.Equal((CanaryStep.Write, "full"), await CheckAsync());
    }

    [Fact]
    public async Task A_read_that_is_not_answered_fails_at_read()
    {
        _store.OnGet = _ => new(ReadResult.Unavailable("no quorum"));

        Assert.Equal((CanaryStep.Read, "no quorum"), await CheckAsync());
    }

    [Fact]
    public async Task What_is_missing_or_another_fails_at_compare()
    {
        _store.OnGet = _ => new(ReadResult.NotFound);
        Assert.Equal(CanaryStep.Compare, (await CheckAsync()).Failed);

        _store.OnGet = _ => new(ReadResult.Found(ScriptedStore.LeaseOf([1, 2, 4])));
        Assert.Equal(CanaryStep.Compare, (await CheckAsync()).Failed);
    }

    [Fact]
    public async Task A_delete_that_is_not_acknowledged_fails_at_delete_and_the_entry_goes_by_itself()
    {
        _store.OnDelete = _ => new(WriteResult.Unavailable("no quorum"));

        Assert.Equal((CanaryStep.Delete, "no quorum"), await CheckAsync());
        Assert.False(_store.Lives.Single().IsNever);
    }

    [Fact]
    public async Task A_fault_of_the_store_is_a_failed_step_and_its_text_is_not_repeated()
    {
        _store.OnGet = _ => throw new InvalidOperationException("a secret");

        Assert.Equal((CanaryStep.Read, nameof(InvalidOperationException)), await CheckAsync());
    }

    [Fact]
    public async Task A_cancellation_that_is_not_the_services_is_a_failed_step()
    {
        _store.OnGet = _ => throw new TaskCanceledException();

        Assert.Equal((CanaryStep.Read, nameof(TaskCanceledException)), await CheckAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stopping.Dispose();
        _meters.Dispose();
    }

    private async Task<(CanaryStep Failed, string? Reason)> CheckAsync() =>
        await Canary.CheckAsync(_store, new CheckKeys("x").Canary("a"), [1, 2, 3], CancellationToken.None);

    private ScriptedStore Add(string coordinator)
    {
        ScriptedStore store = new();
        _coordinators.Add((coordinator, store));
        return store;
    }

    private void Pass(TimeSpan time)
    {
        for (TimeSpan passed = TimeSpan.Zero; passed < time; passed += TimeSpan.FromSeconds(1))
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
