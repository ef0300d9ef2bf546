using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>The journal without its threads, so that a crash can come between any two steps.</summary>
public sealed class JournalTests : IDisposable
{
    private readonly DataFolder _folder = new();
    private readonly DataDirectory _directory;
    private readonly RocksDatabase _database;

    public JournalTests() => (_directory, _database) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);

    private Journal Journal => _directory.Journal;

    public void Dispose()
    {
        _database.Dispose();
        _directory.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_crash_before_a_merge_leaves_two_generations_in_their_order()
    {
        using var crashed = CrashWithTwoGenerations();

        await AssertBothThereAsync(crashed);
    }

    [Theory]
    [InlineData("0.log.tmp")]
    [InlineData("1.log.tmp")]
    public async Task A_start_that_is_interrupted_between_its_merges_loses_nothing(string blocked)
    {
        using var crashed = CrashWithTwoGenerations();
        var obstacle = Directory.CreateDirectory(Path.Combine(crashed.Data, "journal", blocked));
        Assert.Throws<StoreOpenException>(() => crashed.Open());
        obstacle.Delete();

        await AssertBothThereAsync(crashed);
    }

    [Fact]
    public void A_last_commit_that_is_lost_before_a_later_file_is_refused()
    {
        using var crashed = CrashWithTwoGenerations();
        var older = JournalFiles.Older(crashed.Data);
        var bytes = File.ReadAllBytes(older);
        bytes.AsSpan(JournalFiles.SectorsOf(bytes)[^1]).Clear();
        File.WriteAllBytes(older, bytes);

        crashed.AssertRefused(older);
    }

    [Fact]
    public async Task A_frame_in_doubt_counts_after_a_crash_but_not_after_a_restart_of_the_journal()
    {
        var generation = Journal.Recent.Active.Number;
        using (
            var file = JournalFile.Begin(_folder.NewestLog(), new JournalHeader(generation, PreviousEnd: 0), fullBytes: 1 << 20)
        )
        {
            file.Append([Record("k", "in doubt")], sync: true);
        }

        using var crashed = _folder.Copy();
        Journal.Restart(_database);
        using var recovered = _folder.Copy();

        await using var first = crashed.Open();
        await using var second = recovered.Open();
        Assert.Equal(("in doubt", null), (await first.Get("k"), await second.Get("k")));
    }

    [Fact]
    public async Task A_commit_may_be_larger_than_the_buffer_and_end_at_any_byte_of_a_sector()
    {
        string[] values = [.. Enumerable.Range(410, 20).Append(3_000_000).Select(length => new string('x', length))];
        foreach (var value in values)
        {
            Commit($"{value.Length}", value);
        }

        using var crashed = _folder.Copy();

        await using var store = crashed.Open();
        Assert.Equal(values, await Task.WhenAll(values.Select(value => store.Get($"{value.Length}"))));
    }

    private static async Task AssertBothThereAsync(DataFolder crashed)
    {
        await using var store = crashed.Open();
        Assert.Equal(("older", "newer"), (await store.Get("first"), await store.Get("both")));
    }

    private DataFolder CrashWithTwoGenerations()
    {
        Commit("first", "older");
        Commit("both", "older");
        Journal.Rotate(_database);
        Commit("both", "newer");
        return _folder.Copy();
    }

    private void Commit(string key, string value)
    {
        List<JournalRecord> records = [Record(key, value)];
        Journal.Append(records, sync: true);
        Journal.Recent.Active.Publish(records);
    }

    private JournalRecord Record(string name, string value)
    {
        EntryKey key = new(System.Text.Encoding.UTF8.GetBytes(name), new byte[EntryKey.DigestBytes]);
        var record = JournalRecord.Create(
            Journal.Recent.Active,
            JournalRecordKind.Put,
            key.Stored,
            EntryKey.EntryBytes(value.Length)
        );
        key.Encrypt(default(EntryHeader), new(System.Text.Encoding.UTF8.GetBytes(value)), record.Payload);
        return record;
    }
}
