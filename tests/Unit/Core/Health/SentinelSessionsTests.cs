using Holdfast.Health;
using Holdfast.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Health;

public sealed class SentinelSessionsTests : IAsyncDisposable
{
    private const string Lost = "holdfast_session_loss_confirmed";
    private const string Found = "holdfast_session_sentinel_reads{result=found}";
    private const string Missing = "holdfast_session_sentinel_reads{result=missing}";
    private const string Unanswered = "holdfast_session_sentinel_reads{result=unanswered}";
    private const string Age = "holdfast_session_sentinel_age_seconds";

    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedStore _store = new();
    private readonly RecordingLog _log = new();
    private readonly MeasuredMeters _meters = new();
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    [Fact]
    public void While_every_session_is_there_nothing_is_logged()
    {
        Start(10, _store);
        Pass(120);

        var metrics = _meters.Read();
        Assert.True(metrics[Found] > 20);
        Assert.Equal(0, metrics[Missing]);
        Assert.Equal(0, metrics[Lost]);
        Assert.Empty(_log.Lines);
        Assert.All(_store.Lives, life => Assert.Equal(600, life.Seconds));
        Assert.InRange(metrics[Age], 0, 10);
        Assert.Equal(10, metrics["holdfast_session_sentinel_interval_seconds"]);
    }

    [Fact]
    public void Each_lost_session_is_counted_once_and_logged_without_its_key()
    {
        Start(10, _store);
        Pass(35);
        _store.Lose();
        Pass(120);

        Assert.Equal(3, _meters.Read()[Lost]);
        Assert.Equal(3, _log.Lines.Count);
        Assert.All(_log.Lines, line =>
        {
            Assert.Equal((LogLevel.Error, 510), (line.Level, line.Id));
            Assert.DoesNotContain("sentinel/", line.Text);
        });
    }

    [Fact]
    public void A_session_that_one_coordinator_does_not_find_is_not_lost()
    {
        ScriptedStore stale = new();
        Start(10, stale, _store);
        Pass(1200);

        var metrics = _meters.Read();
        Assert.True(metrics[Missing] > 100);
        Assert.Equal(0, metrics[Lost]);
    }

    [Fact]
    public void A_loss_is_confirmed_by_three_misses_each_through_another_coordinator()
    {
        ScriptedStore[] coordinators = [new(), new(), new()];
        Start(10, coordinators);
        Pass(15);
        _store.OnSet = _ => new(WriteResult.Unavailable("away"));
        Pass(20);
        Assert.Equal(0, _meters.Read()[Lost]);
        Pass(10);

        Assert.Equal(1, _meters.Read()[Lost]);
        Assert.All(coordinators, coordinator => Assert.Equal(1, coordinator.Reads));
    }

    [Fact]
    public void Storage_that_does_not_answer_has_lost_nothing()
    {
        Start(10, _store);
        Pass(25);
        _store.OnGet = _ => new(ReadResult.Unavailable("away"));
        Pass(60);
        _store.OnGet = _ => throw new InvalidOperationException("a secret");
        Pass(60);
        Assert.InRange(_meters.Read()[Age], 120, 135);
        _store.OnGet = null;
        Pass(60);

        var metrics = _meters.Read();
        Assert.InRange(metrics[Age], 0, 10);
        Assert.Equal(0, metrics[Lost]);
        Assert.True(metrics[Unanswered] > 10);
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void A_session_whose_write_failed_is_never_read()
    {
        _store.OnSet = _ => new(WriteResult.Unavailable("away"));
        Start(10, _store);
        Pass(60);
        _store.OnSet = _ => throw new InvalidOperationException("a secret");
        Pass(15);

        Assert.Equal(0, _store.Reads);
        Assert.Equal(75, _meters.Read()[Age]);
        Assert.DoesNotContain(_log.Lines, line => line.Text.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public void An_answer_proves_nothing_when_the_session_may_have_expired()
    {
        TaskCompletionSource<ReadResult> hanging = new();
        Start(10, _store);
        Pass(15); // written after 10 s, for 600 s
        _store.OnSet = _ => new(WriteResult.Unavailable("away"));
        Pass(500);
        _store.Lose();
        Pass(20);
        _store.OnGet = _ => new(hanging.Task); // the third read
        Pass(60);
        hanging.SetResult(ReadResult.NotFound);

        var metrics = _meters.Read();
        Assert.Equal((2, 1, 0), (metrics[Missing], metrics[Unanswered], metrics[Lost]));
    }

    [Fact]
    public void A_round_reads_few_sessions_and_in_time_all_of_them()
    {
        HashSet<SessionKey> read = [];
        Start(1, _store);
        Pass(100);
        var before = _store.Reads;
        _store.OnGet = key =>
        {
            read.Add(key);
            return null;
        };
        Pass(1);
        Assert.Equal(10, _store.Reads - before);
        Pass(15);

        Assert.True(read.Count > 100);
    }

    [Fact]
    public void With_a_long_interval_a_session_lives_for_several_rounds()
    {
        Start(3_600, _store);
        _time.Advance(TimeSpan.FromHours(1));

        Assert.Equal(36_000, Assert.Single(_store.Lives).Seconds);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
        _meters.Dispose();
    }

    private void Start(int interval, params ScriptedStore[] coordinators) => _running = new SentinelSessions(
        _store,
        new(TimeSpan.FromSeconds(interval), () => [.. coordinators.Select(coordinator => ("", coordinator))], new CheckKeys("x"), _meters, _time, _log))
        .RunAsync(_stopping.Token);

    private void Pass(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
