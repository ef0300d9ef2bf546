using Holdfast.Engines.Embedded.Clock;
using Holdfast.Engines.Embedded.Expiry;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

public sealed class HistoryTests : IDisposable
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Compaction_leaves_an_expired_entry_for_the_history_and_no_longer()
    {
        await using var store = _folder.Open(_time, options => options.History = s_hour);
        var endMs = store.NowMs + 30_000;
        await store.Commit(Put(Key("a"), "v", endMs));

        Assert.Equal(new ExpiredEntry(endMs, 30), await ReadAfterAsync(s_hour));
        Assert.Null(await ReadAfterAsync(TimeSpan.FromMinutes(1)));

        async Task<ExpiredEntry?> ReadAfterAsync(TimeSpan time)
        {
            _time.Advance(time);
            await store.Commit(Put(Key("b"), "v")); // the journal keeps its last generation until another one ends
            await store.CompactAllAsync();
            await store.CompactAllAsync();
            return (await store.ReadAsync(Key("a"), default)).Expired;
        }
    }

    [Fact]
    public void The_history_gives_way_before_the_disk_is_full_and_returns_with_room()
    {
        ExpiryClock clock = new(_folder.Path, _time) { History = s_hour };
        long spareBytes = 0;
        HistoryRoom room = new(clock, () => spareBytes, storeBytes: () => 100, isBoundNearer: () => false, NullLogger.Instance);

        Assert.Equal(
            [true, false, false, true, false],
            [IsKept(150), IsKept(99), IsKept(150), IsKept(201), IsKept(900, isShort: true)]
        );

        bool IsKept(long spare, bool isShort = false)
        {
            spareBytes = spare;
            room.Check(isShort);
            return clock.History == s_hour;
        }
    }
}
