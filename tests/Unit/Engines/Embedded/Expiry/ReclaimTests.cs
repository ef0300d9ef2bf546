using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Expiry;

/// <summary>A store that is short of space removes what has expired or was replaced, and nothing else.</summary>
public sealed class ReclaimTests : IDisposable
{
    private const int Count = 20;

    private static readonly string Bulk = new('x', 50_000);

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));
    private readonly LoggedLines _lines = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Expired_entries_are_removed_right_after_a_restart_and_older_versions_stay_gone()
    {
        await using (EmbeddedSessionStore store = _folder.Open(_time))
        {
            await store.Set("bulk0", "older", ttlSeconds: 0);
            await store.Set("logged out", "older", ttlSeconds: 0);
            await store.CompactAllAsync();
            await store.Delete("logged out");
        }

        await FillAsync(ttlSeconds: 60);
        _time.Advance(TimeSpan.FromSeconds(61));

        await using EmbeddedSessionStore full = OpenShortOfSpace(_time);
        await UntilLoggedAsync(LogLevel.Information, "expired sessions were removed");

        Assert.InRange(Directory.GetFiles(_folder.Database, "*.sst").Sum(file => new FileInfo(file).Length), 0, Bulk.Length);
        Assert.Equal("kept", await full.Get("live"));
        Assert.Null(await full.Get("bulk0"));
        Assert.Null(await full.Get("logged out"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Deletes_that_only_the_journal_has_free_their_space_and_hold_after_a_restart()
    {
        await FillAsync(ttlSeconds: 0);
        await using (EmbeddedSessionStore full = OpenShortOfSpace(_time))
        {
            await Task.WhenAll(Enumerable.Range(0, Count / 2).Select(i => full.Delete($"bulk{i}")));

            await Eventually.TrueAsync(
                () =>
                {
                    _time.Advance(TimeSpan.FromSeconds(10));
                    return full.Property("rocksdb.live-sst-files-size") < Count * Bulk.Length * 0.8;
                },
                "smaller files"
            );
        }

        await using EmbeddedSessionStore store = _folder.Open(_time);
        for (int i = 0; i < Count; i++)
        {
            Assert.Equal(i < Count / 2 ? null : Bulk, await store.Get($"bulk{i}"));
        }
    }

    [Fact]
    public async Task The_pages_of_a_deleted_collection_free_their_space()
    {
        StoredList kept;
        await using (EmbeddedSessionStore store = _folder.Open(_time))
        {
            kept = await StoredList.CreateAsync(store, EntryCalls.Key("kept"), count: 20);
            await StoredList.CreateAsync(store, EntryCalls.Key("index"), count: Count, itemBytes: Bulk.Length);
        }

        await using EmbeddedSessionStore full = OpenShortOfSpace(_time);
        await full.Delete("index");
        Assert.Equal(1, await full.SweepPagesAsync());

        await Eventually.TrueAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(10));
                return full.Property("rocksdb.live-sst-files-size") < Bulk.Length;
            },
            "smaller files"
        );
        await kept.AssertWholeAsync(full, EntryCalls.Key("kept"));
    }

    [Fact]
    public async Task A_clock_that_is_ahead_for_hours_removes_nothing_and_the_log_says_why()
    {
        await FillAsync(ttlSeconds: 86_400);
        WrongClock clock = new(_time) { Ahead = TimeSpan.FromDays(30) };

        await using EmbeddedSessionStore full = OpenShortOfSpace(clock);
        _time.Advance(TimeSpan.FromHours(12));
        await UntilLoggedAsync(LogLevel.Warning, "the clock may be ahead");
        await full.CompactAllAsync();
        await full.CompactAllAsync();
        clock.Ahead = TimeSpan.Zero;

        Assert.Equal(Bulk, await full.Get("bulk0"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("damaged")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_a_record_of_the_time_entries_are_removed_after_ten_minutes(string? record)
    {
        await FillAsync(ttlSeconds: 60);
        string file = Path.Combine(_folder.Data, "CLOCK");
        File.Delete(file);
        if (record is not null)
        {
            File.WriteAllText(file, record);
        }

        _time.Advance(TimeSpan.FromHours(1));
        await using EmbeddedSessionStore full = OpenShortOfSpace(_time);
        await UntilLoggedAsync(LogLevel.Warning, file);

        await Eventually.TrueAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromMinutes(1));
                return IsLogged(LogLevel.Information, "expired sessions were removed");
            },
            "the removal"
        );
        Assert.Equal("kept", await full.Get("live"));
    }

    private async Task FillAsync(int ttlSeconds)
    {
        await using EmbeddedSessionStore store = _folder.Open(_time);
        await store.Set("live", "kept", ttlSeconds: 0);
        await Task.WhenAll(Enumerable.Range(0, Count).Select(i => store.Set($"bulk{i}", Bulk, ttlSeconds)));
    }

    private EmbeddedSessionStore OpenShortOfSpace(TimeProvider time) =>
        EmbeddedSessionStore.Open(
            new EmbeddedStoreOptions { Path = _folder.Data, MinFreeBytes = long.MaxValue / 2 },
            time,
            _lines
        );

    private bool IsLogged(LogLevel level, string part) =>
        _lines.At(level).Any(line => line.Contains(part, StringComparison.Ordinal));

    private Task UntilLoggedAsync(LogLevel level, string part) =>
        Eventually.TrueAsync(() => IsLogged(level, part), $"a line with '{part}'");
}
