using Holdfast.Sessions;
using Holdfast.Tests.Health;
using Holdfast.Tests.Transactions;
using Holdfast.Users;
using Holdfast.Users.History;
using Holdfast.Users.Sampling;
using Holdfast.Users.Stories;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Users;

public sealed class UserWatchTests : IDisposable
{
    private readonly MeasuredMeters _meters = new();
    private readonly SimulatedStorage _storage = new();
    private readonly SteppedStore _store;
    private readonly UserWatch _watch;
    private bool _isDown;

    public UserWatchTests()
    {
        _store = new(_storage) { Before = _ => Task.FromResult(_isDown ? WriteResult.Unavailable("down") : WriteResult.Ok) };
        _watch = new(_store, TimeSpan.FromHours(1), _meters, TimeProvider.System, NullLogger.Instance) { Sample = new(1) };
    }

    public void Dispose() => _meters.Dispose();

    [Fact]
    public async Task The_sample_stays_bounded_and_estimates_the_sessions()
    {
        for (var second = 0; second < 50; second++)
        {
            LogIn(Enumerable.Range(second * 2_000, 2_000));
            Assert.InRange(_watch.Sample.Keys.Count(), 1, 2 * Stratum.Capacity);
            await PassAsync(1);
        }

        await PassAsync(2);
        Assert.True(_watch.Read().IsEstimate);
        Assert.InRange(_watch.Read().InUse, 90_000, 110_000);
        Assert.InRange(_watch.Read().Logins, 90_000, 110_000);
    }

    [Fact]
    public async Task Many_misses_cost_few_lookups_and_all_are_counted()
    {
        LogIn(Enumerable.Range(0, 5_000));
        _storage.Delete(_watch, [.. Enumerable.Range(0, 5_000).Select(KeyOf)]);
        Read(Enumerable.Range(0, 10_001));

        await PassAsync(1);

        var misses = _watch.Read().Misses;
        Assert.Equal(10_001, misses.Deleted + misses.Unknown);
        Assert.InRange(misses.Deleted, 4_000, 6_000);
        Assert.InRange(_store.Calls, 1, 600);
    }

    [Fact]
    public async Task An_outage_makes_no_miss_and_no_story_unknown_and_loses_no_record()
    {
        LogIn([1]);
        _storage.Delete(_watch, KeyOf(1));
        Read([1]);
        _isDown = true;
        _watch.NoteTrouble([KeyOf(1)], hasFailed: true, TimeSpan.Zero);
        await PassAsync(2);
        await Assert.ThrowsAsync<HistoryException>(() => new StoryReader(_store, _watch).ReadAsync("a", null, null, default));

        _isDown = false;
        await PassAsync(1);

        Assert.Equal(new MissCounts(0, 1, 0, 0), _watch.Read().Misses);
        UserWatch other = new(_storage, TimeSpan.FromHours(1), _meters, TimeProvider.System, NullLogger.Instance);
        Assert.NotNull((await new StoryReader(_storage, other).ReadAsync($"{1:x32}", null, null, default)).FailedAt);
    }

    [Fact]
    public async Task The_queue_of_records_is_bounded()
    {
        var keys = Enumerable.Range(0, KeyHistory.MaxQueued + 5).Select(KeyOf).ToList();
        keys.ForEach(key => _watch.NoteTrouble([key], hasFailed: true, TimeSpan.Zero));

        var records = await _watch.History.ReadAsync(keys, RecordKind.Failed, default);

        Assert.Equal(5, records.Count(record => record is null));
    }

    [Fact]
    public async Task The_alarm_ends_after_five_minutes_and_is_shown_for_an_hour()
    {
        LogIn(Enumerable.Range(0, 100));
        await PassAsync(10);
        _storage.Flush(_watch, 0, "10.0.0.7");
        Read(Enumerable.Range(0, 100));

        await PassAsync(290);
        Assert.Matches("100 of 100 sessions.* by 10.0.0.7, which ended 100 keys", _watch.Read().Loss!.Summary);
        Assert.Equal(1, _meters.Read()["holdfast_users_lost{cause=flush}"]);

        await PassAsync(30);
        Assert.False(_watch.Read().Loss!.IsActive);
        Assert.Equal(0, _meters.Read()["holdfast_users_lost{cause=flush}"]);

        await PassAsync(3_600);
        Assert.Equal((null, 0), (_watch.Read().Loss, _watch.Read().Flushes.Count));
    }

    private static SessionKey KeyOf(int user) => SimulatedStorage.KeyOf(0, $"sess:{user:x32}");

    private void LogIn(IEnumerable<int> users)
    {
        foreach (var user in users)
        {
            _storage.Set(_watch, KeyOf(user), 7_200);
            Read([user]);
        }
    }

    private void Read(IEnumerable<int> users) => users.ToList().ForEach(user => _storage.Get(_watch, KeyOf(user)));

    private async Task PassAsync(int seconds)
    {
        for (; seconds > 0; seconds--)
        {
            _storage.NowMs += 1_000;
            await _watch.History.TryWriteQueuedAsync(default);
            await _watch.TickAsync(default);
        }
    }
}
