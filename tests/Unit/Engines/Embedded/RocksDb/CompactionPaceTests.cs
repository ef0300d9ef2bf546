using Holdfast.Engines.Embedded.RocksDb;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.RocksDb;

public sealed class CompactionPaceTests
{
    private const int EntryBytes = 1000;

    private readonly FakeTimeProvider _time = new();
    private readonly CompactionPace _pace;

    public CompactionPaceTests() => _pace = new(_time) { HasSpace = true };

    [Fact]
    public void A_compaction_keeps_the_rate() => Assert.InRange(Compact(seconds: 10).TotalSeconds, 9.9, 10);

    [Fact]
    public void The_time_of_its_own_work_counts() =>
        Assert.InRange(Compact(seconds: 10, workPerEntry: TimeSpan.FromMicroseconds(10)).TotalSeconds, 3.9, 4);

    [Fact]
    public void An_idle_hour_earns_no_burst()
    {
        Compact(seconds: 1);
        _time.Advance(TimeSpan.FromHours(1));

        Assert.InRange(Compact(seconds: 10).TotalSeconds, 9.9, 10.1);
    }

    [Fact]
    public void A_disk_that_is_short_of_space_gets_it_back_at_full_speed()
    {
        _pace.HasSpace = false;

        Assert.Equal(TimeSpan.Zero, Compact(seconds: 10));
    }

    [Fact]
    public void While_new_files_pile_up_as_in_a_move_nothing_pauses()
    {
        _pace.NoteFiles([.. Files(level: 0, count: 7)]);
        Assert.Equal(TimeSpan.Zero, Compact(seconds: 10));

        _pace.NoteFiles([.. Files(level: 0, count: 4), .. Files(level: 6, count: 100)]);
        Assert.InRange(Compact(seconds: 10).TotalSeconds, 9.9, 10);
    }

    [Theory]
    [InlineData(384, 4, 1, false)]
    [InlineData(384, 5, 1, true)]
    [InlineData(384, 20, 1000, false)]
    [InlineData(4096, 20, 1, false)]
    public void A_merge_waits_only_if_one_entry_of_each_new_file_takes_much_of_the_memory(
        int heapMebibytes,
        int files,
        int entries,
        bool waits
    )
    {
        CompactionPace pace = new(_time) { HasSpace = true, Memory = new((long)heapMebibytes << 20) };
        TableFile file = new("", Level: 0, Bytes: 8_000_000, entries, Tombstones: 0);

        pace.NoteFiles([.. Enumerable.Repeat(file, files), .. Enumerable.Repeat(file with { Level = 6 }, 100)]);

        Assert.Equal(waits, pace.MustMergeWait);
    }

    private static IEnumerable<TableFile> Files(int level, int count) =>
        Enumerable.Repeat(new TableFile("", level, 1, 1, 0), count);

    /// <summary>Writes what the rate allows in so many seconds. Returns the sum of the pauses.</summary>
    private TimeSpan Compact(int seconds, TimeSpan workPerEntry = default)
    {
        var paused = TimeSpan.Zero;
        for (var entry = 0; entry < seconds * CompactionPace.BytesPerSecond / EntryBytes; entry++)
        {
            var pause = _pace.PauseAfter(EntryBytes);
            paused += pause;
            _time.Advance(pause + workPerEntry);
        }

        return paused;
    }
}
