using Holdfast.Engines.Embedded.Repair;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Pages;
using Holdfast.Pages.Repair;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Holdfast.Tests.Redis;
using Holdfast.Values.Paging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Repair;

/// <summary>A repair leaves each paged collection usable, and no page without a way to be removed.</summary>
public sealed class PagedRepairTests : IDisposable
{
    private const int Count = 200;

    private static readonly string[] s_types = ["hash", "set", "list", "zset"];

    private readonly DataFolder _folder = new();
    private readonly Random _random = new(TestRun.Seed);

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_a_repair_lets_a_collection_go_on_without_a_lost_page()
    {
        await AskAsync([.. Add(0, Count), "PEXPIREAT set 9000000000000"]);
        RepairFormatFile();
        Assert.DoesNotContain("rebuilt", (await AskAsync([.. s_types.Select(type => $"TYPE {type}")])).Log);
        await OverwriteAsync((await ReadEntriesAsync()).Where(entry => PageOf(entry.Key)?.Number == 1), lose: true);

        var (replies, _) = await AskAsync("HKEYS hash", "SMEMBERS set", "LRANGE list 0 -1", "ZSCAN zset 0 COUNT 1000");
        Assert.All(replies, reply => Assert.Contains("damaged", reply));
        RepairFormatFile();

        (replies, var log) = await AskAsync("ZCARD zset", "PEXPIRETIME set");
        Assert.Equal([$":{Count}", ":9000000000000"], replies);
        Assert.Contains($"rebuilt with {Count} items in place of {Count}", log);
        Assert.All(await ReadAndRemoveAllAsync(), items => Assert.InRange(items.Count, Count - 7, Count));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_lost_branch_costs_only_a_list_its_items()
    {
        await AskAsync(Add(0, Count));
        var pages = (await ReadEntriesAsync())
            .Where(entry => PageOf(entry.Key) is not null)
            .GroupBy(entry => PageOf(entry.Key)!.Value.Collection);
        await OverwriteAsync(pages.Select(ofOne => ofOne.MaxBy(entry => PageOf(entry.Key))), lose: true); // parents get their numbers last

        RepairFormatFile();

        Assert.Equal([true, true, false, true], (await ReadAndRemoveAllAsync()).Select(items => items.Count == Count));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_outdated_root_finds_the_newer_leaves_and_undoes_no_removal()
    {
        await AskAsync(Add(0, Count));
        var roots = (await ReadEntriesAsync()).FindAll(IsRoot);
        await AskAsync([.. Remove(0, 5), .. Add(Count, 5)]);
        await OverwriteAsync(roots);

        RepairFormatFile();

        var saved = await ReadAndRemoveAllAsync();
        Assert.All([saved[0], saved[1], saved[3]], items => Assert.Equal(Enumerable.Range(5, Count), items));
        Assert.InRange(saved[2].Count, Count / 2, Count);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Any_mix_of_lost_and_outdated_entries_leaves_usable_collections()
    {
        for (var round = 0; round < TestRun.Count(2, whenLong: 5, whenSoak: 100); round++)
        {
            await AskAsync(Add(0, Count));
            var older = await ReadEntriesAsync();
            await AskAsync([.. Remove(0, Count / 2), .. Add(Count, _random.Next(1, Count))]);
            var oneIn = _random.Next(2, 30);
            await OverwriteAsync((await ReadEntriesAsync()).Where(_ => _random.Next(oneIn) == 0), lose: true);
            await OverwriteAsync(older.Where(_ => _random.Next(oneIn) == 0));

            RepairFormatFile();

            await ReadAndRemoveAllAsync();
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Damaged_sectors_of_the_journal_leave_usable_collections()
    {
        await AskAsync([.. Add(0, Count), .. Enumerable.Range(Count, 20).SelectMany(number => Add(number, 1))]);
        var log = _folder.NewestLog();
        foreach (var sector in _random.GetItems(JournalFiles.SectorsOf(File.ReadAllBytes(log)).ToArray(), 10).Distinct())
        {
            Repairs.Spoil(log, sector + 100);
        }

        _folder.RepairRefused();

        await ReadAndRemoveAllAsync();
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_a_partly_lost_rename_only_the_new_name_has_the_pages(bool losesDelete, bool losesOwner, bool isMerged)
    {
        var (from, to) = (EntryCalls.Key("old"), EntryCalls.Key("new", 3));
        StoredList list;
        await using (var store = _folder.Open())
        {
            list = await StoredList.CreateAsync(store, from);
            await (isMerged ? store.MergeAsync() : Task.CompletedTask);
            var root = (await store.Read(from))!.Value;
            await store.Commit(new Change(ChangeKind.Put, to) { EntryKind = root.Kind, Value = new(root.Value.ToMemory()) });
            await store.Commit(
                new(losesDelete ? ChangeKind.Check : ChangeKind.Delete, from),
                PageOwner.Of(losesOwner ? from : to, lastNumber: 1).ToPut(list.Id)
            );
            await (isMerged ? store.MergeAsync() : Task.CompletedTask);
        }

        RepairFormatFile();

        await using var repaired = _folder.Open();
        Assert.Equal((1, null), (await repaired.SweepPagesAsync(), await repaired.Read(from)));
        await list.AssertWholeAsync(repaired, to);
        await repaired.Commit(new Change(ChangeKind.Delete, to));
        Assert.Equal((0, 0), (await repaired.SweepPagesAsync(), await list.CountEntriesAsync(repaired)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Pages_alone_and_roots_alone_are_removed(bool keepsRoots)
    {
        await AskAsync(Add(0, Count));
        await OverwriteAsync(
            (await ReadEntriesAsync()).Where(entry => keepsRoots ? !IsRoot(entry) : PageOf(entry.Key) is null),
            lose: true
        );

        RepairFormatFile();

        Assert.All(await ReadAndRemoveAllAsync(), Assert.Empty);
    }

    [Theory]
    [InlineData("one", "other")]
    [InlineData("other", "one")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_sequence_numbers_the_owner_decides_between_two_names(string owner, string former)
    {
        await using (var store = _folder.Open())
        {
            await StoredList.CreateAsync(store, EntryCalls.Key(owner));
            var root = (await store.Read(EntryCalls.Key(owner)))!.Value;
            await store.Commit(
                new Change(ChangeKind.Put, EntryCalls.Key(former)) { EntryKind = root.Kind, Value = new(root.Value.ToMemory()) }
            );
        }

        OwnerRepair repair = new([]);
        (await ReadEntriesAsync()).ForEach(entry => repair.Note(new(entry.Key, Sequence: 0, RowKind.Put, entry.Bytes)));
        using (var database = RocksDatabase.Open(_folder.Database, () => 0, create: false, compact: false))
        {
            repair.Apply(database, CancellationToken.None);
            database.Flush();
        }

        Assert.Equal(SealedEntry.NameOf(EntryCalls.Key(owner)), Assert.Single(await ReadEntriesAsync(), IsRoot).Key[^32..]);
    }

    [Fact]
    public async Task A_collection_that_is_checked_already_is_not_rebuilt_by_a_move_out()
    {
        await using var store = _folder.Open();
        var key = EntryCalls.Key("list");
        var list = await StoredList.CreateAsync(store, key);
        await store.Commit(new Change(ChangeKind.Delete, PageKeys.Page(list.Id, 1)));
        var before = (await store.Read(key))!.Value.Version;

        await new RepairedCollections(store, NullLogger.Instance).CheckAsync(key, list.Id, PageLimits.Default);

        Assert.Equal(before, (await store.Read(key))!.Value.Version);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_rebuild_does_not_begin_without_room()
    {
        await AskAsync(Add(0, Count)[1]);
        await OverwriteAsync((await ReadEntriesAsync()).Where(entry => PageOf(entry.Key)?.Number == 1), lose: true);
        RepairFormatFile();
        await using var store = _folder.Open(change: options => options.MinFreeBytes = 1L << 50);

        var failure = await Assert.ThrowsAsync<StoreFailedException>(() =>
            new RepairedCollections(store, NullLogger.Instance).CheckAsync(
                EntryCalls.Key("set"),
                ((IEntryStore)store).State.RepairedCollections!.Single(),
                PageLimits.Default
            )
        );

        Assert.Contains("no room to rebuild", failure.Result.Reason);
        Assert.Equal(StoreStatus.OutOfSpace, failure.Result.Status);
    }

    private static string Words(IEnumerable<int> numbers, int times = 1) =>
        string.Join(' ', numbers.SelectMany(number => Enumerable.Repeat(number, times)));

    private static string[] Add(int first, int count)
    {
        var (items, pairs) = (Words(Enumerable.Range(first, count)), Words(Enumerable.Range(first, count), times: 2));
        return [$"HSET hash {pairs}", $"SADD set {items}", $"RPUSH list {items}", $"ZADD zset {pairs}"];
    }

    private static string[] Remove(int first, int count)
    {
        var items = Words(Enumerable.Range(first, count));
        return [$"HDEL hash {items}", $"SREM set {items}", $"LPOP list {count}", $"ZREM zset {items}"];
    }

    private static List<int> NumbersIn(string reply) =>
        [.. reply.Split("\r\n").Where(line => line[0] is not ('*' or '$')).Select(int.Parse)];

    private static (long Collection, long Number)? PageOf(byte[] key) => PageKey.Parse(key.AsSpan(^32));

    private static bool IsRoot((byte[] Key, byte[] Bytes) entry) =>
        Storage.Sealing.EntrySeal.CollectionOf(entry.Bytes) is not null;

    /// <summary>Returns the items of each type. It asserts that they are in order, that all can be edited, and that no page remains.</summary>
    private async Task<List<List<int>>> ReadAndRemoveAllAsync()
    {
        var (replies, _) = await AskAsync([
            "HVALS hash",
            "SMEMBERS set",
            "LRANGE list 0 -1",
            "ZRANGE zset 0 -1",
            "ZSCAN zset 0 COUNT 1000",
            .. Add(2 * Count, Count),
            .. Remove(0, 3 * Count),
            "DBSIZE",
        ]);
        var saved = replies[..4].Select(NumbersIn).ToList();
        saved[..2].ForEach(items => items.Sort());
        Assert.All(saved, items => Assert.Equal(items.Distinct().Order(), items));
        Assert.Equal(saved[3], NumbersIn(replies[4]).Skip(1).Distinct().Order());
        Assert.DoesNotContain(replies, reply => reply[0] == '-');
        Assert.Equal(":0", replies[^1]);
        await using (var store = _folder.Open())
        {
            await store.SweepPagesAsync();
        }

        Assert.Empty(await ReadEntriesAsync());
        return saved;
    }

    /// <summary>Starts a server, and sends the commands one by one.</summary>
    private async Task<(string[] Replies, string Log)> AskAsync(params string[] commands)
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
            (options.Storage.Embedded.Path, options.Redis.PageBytes) = (_folder.Data, 64)
        );
        await using var client = await server.ConnectAsync();
        List<string> replies = [];
        foreach (var command in commands)
        {
            replies.AddRange(await client.PipelineAsync(command));
        }

        return ([.. replies], server.Log);
    }

    /// <summary>The roots, pages and owners.</summary>
    private async Task<List<(byte[] Key, byte[] Bytes)>> ReadEntriesAsync()
    {
        await _folder.Open().DisposeAsync(); // merges the journal
        using var database = RocksDatabase.OpenReadOnly(_folder.Database);
        List<(byte[] Key, byte[] Bytes)> entries = [];
        database.ReadAll((key, entry) => entries.Add((key.ToArray(), entry.ToArray())));
        return entries.FindAll(entry =>
            IsRoot(entry) || PageOf(entry.Key) is not null || OwnerKey.CollectionOf(entry.Key.AsSpan(^32)) is not null
        );
    }

    private async Task OverwriteAsync(IEnumerable<(byte[] Key, byte[] Bytes)> entries, bool lose = false)
    {
        await _folder.Open().DisposeAsync();
        using var database = RocksDatabase.Open(_folder.Database, () => 0, create: false, compact: false);
        using WriteBatch batch = new();
        entries.ToList().ForEach(lose ? entry => batch.Delete(entry.Key) : entry => batch.Put(entry.Key, entry.Bytes));
        database.Write(batch);
        database.Flush();
    }

    /// <summary>Runs a repair that itself loses nothing.</summary>
    private void RepairFormatFile()
    {
        File.WriteAllText(Path.Combine(_folder.Data, "FORMAT"), "damaged");
        _folder.Repair();
        Directory.Delete(Directory.GetDirectories(_folder.Data, "damaged-*").Single(), recursive: true);
    }
}
