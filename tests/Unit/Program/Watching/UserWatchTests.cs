using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Tests.Transactions;
using Holdfast.Watching;
using Holdfast.Watching.History;
using Holdfast.Watching.Sampling;
using Holdfast.Watching.Stories;
using Xunit;

namespace Holdfast.Tests.Watching;

public sealed class UserWatchTests : IDisposable
{
    private readonly MeasuredMeters _meters = new();
    private readonly SimulatedStorage _storage = new();
    private readonly SteppedStore _store;
    private readonly UserWatch _watch;
    private readonly SimulatedStorage.Connection _client;
    private bool _isDown;

    public UserWatchTests()
    {
        _store = new(_storage) { Before = _ => Task.FromResult(_isDown ? WriteResult.Unavailable("down") : WriteResult.Ok) };
        _watch = TestService.Watch(_store, _meters);
        _client = _storage.Connect(_watch);
    }

    public void Dispose() => _meters.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_sample_stays_bounded_and_estimates_the_sessions()
    {
        for (var second = 0; second < 50; second++)
        {
            LogIn(Enumerable.Range(second * 2_000, 2_000));
            Assert.InRange(_watch.Sample.Sessions.Count(), 1, SessionSample.Capacity);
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
        _storage.Delete(_client, [.. Enumerable.Range(0, 5_000).Select(KeyOf)]);
        Read(Enumerable.Range(0, 10_001));

        await PassAsync(1);

        var misses = _watch.Read().Misses;
        Assert.Equal(10_001, misses.Deleted + misses.Unknown);
        Assert.InRange(misses.Deleted, 4_000, 6_000);
        Assert.InRange(_store.Calls, 1, 600);
    }

    [Fact]
    public async Task On_Kasks_table_a_steady_rate_of_misses_costs_a_fraction_of_a_read_each()
    {
        const int Seconds = 600,
            MissesPerSecond = 6;
        _storage.Traits = StoreTraits.OfTextTable;
        _storage.Capabilities = new()
        {
            WhyUnsupported = static (_, need) => need == Need.Snapshots ? new("no snapshots", "") : null,
        };
        var watch = TestService.Watch(_store, _meters);
        var client = _storage.Connect(watch);
        for (var miss = 0; miss < Seconds * MissesPerSecond; miss++)
        {
            if (miss % 2 == 0)
            {
                await _storage.CommitAsync(
                    new[] { watch.History.PutOf(KeyOf(miss), new(RecordKind.Deleted, _storage.NowMs)) },
                    default
                );
            }

            _storage.Get(client, KeyOf(miss));
            if (miss % MissesPerSecond == MissesPerSecond - 1)
            {
                _storage.NowMs += 1_000;
                await watch.TickAsync(default);
            }
        }

        var misses = watch.Read().Misses;
        Assert.Equal(Seconds * MissesPerSecond, misses.Deleted + misses.Unknown);
        Assert.InRange(misses.Deleted, 1_500, 2_100);
        Assert.InRange(_store.Calls, 1, Seconds * MissesPerSecond / 3);
    }

    [Theory]
    [InlineData(1L, 200)]
    [InlineData(15L, 1_500)]
    [InlineData(null, 2_000)]
    public async Task A_flush_explains_a_hundred_misses_per_key_even_after_a_smaller_flush(long? firstKeys, long flushed)
    {
        foreach (var keys in (long?[])[firstKeys, 1])
        {
            KeyRecord flush = new(RecordKind.Flushed, _storage.NowMs) { Keys = keys };
            _watch.Flushes.NoteCommitted(new Dictionary<int, KeyRecord> { [0] = flush });
            Read(Enumerable.Range(0, 1_000));
            await PassAsync(1);
        }

        Assert.Equal(new MissCounts(0, 0, flushed, 2_000 - flushed), _watch.Read().Misses);
    }

    [Fact]
    public async Task An_outage_makes_no_miss_and_no_story_unknown_and_loses_no_record()
    {
        LogIn([1]);
        _storage.Delete(_client, KeyOf(1));
        Read([1]);
        _isDown = true;
        _watch.NoteTrouble([KeyOf(1)], new(HasFailed: true, TimeSpan.Zero, IsLostRead: true));
        await PassAsync(2);
        await Assert.ThrowsAsync<StoreFailedException>(() => new StoryReader(_store, _watch).ReadAsync("a", null, null, default));

        _isDown = false;
        await PassAsync(1);

        Assert.Equal(new MissCounts(0, 1, 0, 0), _watch.Read().Misses);
        var other = TestService.Watch(_storage, _meters);
        Assert.NotNull((await new StoryReader(_storage, other).ReadAsync($"Id{1:x30}", null, null, default)).FailedAt);
    }

    [Fact]
    public async Task One_damaged_record_hides_neither_the_others_nor_a_loss()
    {
        LogIn(Enumerable.Range(0, 100));
        await PassAsync(10);
        _storage.Damaged = _watch.History.PutOf(KeyOf(7), new(RecordKind.Deleted, 0)).Key;
        _storage.Delete(_client, [.. Enumerable.Range(0, 100).Select(KeyOf)]);
        Read(Enumerable.Range(0, 100));

        await PassAsync(10);

        Assert.Equal(new MissCounts(0, 99, 0, 1), _watch.Read().Misses);
        Assert.Equal("bulk_delete", _watch.Read().Loss?.Cause);
    }

    [Fact]
    public async Task One_damaged_session_does_not_hide_that_the_others_are_gone()
    {
        LogIn(Enumerable.Range(0, 100));
        await PassAsync(10);
        Read(Enumerable.Range(0, 100));
        await PassAsync(10);
        _storage.Entries.Clear();
        _storage.Damaged = KeyOf(70);

        Read(Enumerable.Range(0, 10));
        await PassAsync(30);

        Assert.Equal("lost_writes", _watch.Read().Loss?.Cause);
        Assert.Contains("99 of 100 sessions", _watch.Read().Loss!.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_queue_of_records_is_bounded_and_keeps_room_for_logouts()
    {
        var keys = Enumerable.Range(0, KeyHistory.MaxQueued + 5).Select(KeyOf).ToList();
        keys.ForEach(key => _watch.NoteTrouble([key], new(HasFailed: true, TimeSpan.Zero, IsLostRead: true)));

        var records = await _watch.History.ReadAsync(keys, RecordKind.Failed, default);

        Assert.Equal(5, records.Count(record => record is null));
        _watch.History.Add(keys[0], new(RecordKind.Deleted, _storage.NowMs));
        Assert.NotNull((await _watch.History.ReadEndsAsync([keys[0]], default))[0]);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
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

    [Fact]
    public async Task A_stop_writes_the_queue()
    {
        _watch.NoteTrouble([KeyOf(1)], new(HasFailed: true, TimeSpan.Zero, IsLostRead: true));

        await _watch.History.RunAsync(new(canceled: true));

        Assert.Equal(1, _store.Calls);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_flush_of_a_cache_raises_no_alarm_and_explains_no_cookie()
    {
        LogIn(Enumerable.Range(0, 100));
        for (var second = 0; second < 40; second++)
        {
            foreach (var key in Enumerable.Range(0, 50).SelectMany(id => new[] { $"assessment:{id}", $"throttle_user_{id}" }))
            {
                _storage.Get(_client, SimulatedStorage.KeyOf(1, key));
                _storage.Set(_client, SimulatedStorage.KeyOf(1, key), 3_600);
            }

            if (second == 15)
            {
                _storage.Flush(_watch, 1, "10.0.0.7");
            }

            await PassAsync(1);
        }

        Assert.Null(_watch.Read().Loss);
        Assert.Equal("unknown", (await new StoryReader(_storage, _watch).ReadAsync("never", null, null, default)).State);
    }

    [Theory]
    [InlineData("sess:x", null)]
    [InlineData("sess:v2:", "changed_prefix")]
    public async Task An_edited_cookie_is_no_changed_prefix(string start, string? cause)
    {
        var users = Enumerable.Range(0, 100).ToList();
        LogIn(users);
        await PassAsync(5);
        Read(users);
        await PassAsync(20);

        users.ForEach(user => _storage.Get(_client, SimulatedStorage.KeyOf(0, $"{start}Id{user:x30}")));
        await PassAsync(30);

        Assert.Equal(cause, _watch.Read().Loss?.Cause);
    }

    [Theory]
    [InlineData("10.0.0.7", "flush")]
    [InlineData(Origins.Operator, null)]
    public async Task A_flush_that_takes_minutes_is_no_lost_write(string by, string? cause)
    {
        KeyRecord flush = new(RecordKind.Flushed, _storage.NowMs) { By = by };
        await PassAsync(90);
        LogIn(Enumerable.Range(0, 100));
        await PassAsync(10);

        _storage.Entries.Clear();
        _watch.Flushes.NoteCommitted(new Dictionary<int, KeyRecord> { [0] = flush });
        Read(Enumerable.Range(0, 100));
        await PassAsync(30);

        Assert.Equal(cause, _watch.Read().Loss?.Cause);
    }

    private static SessionKey KeyOf(int user) => SimulatedStorage.KeyOf(0, $"sess:Id{user:x30}");

    private void LogIn(IEnumerable<int> users)
    {
        foreach (var user in users)
        {
            _storage.Set(_client, KeyOf(user), 7_200);
            Read([user]);
        }
    }

    private void Read(IEnumerable<int> users) => users.ToList().ForEach(user => _storage.Get(_client, KeyOf(user)));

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
