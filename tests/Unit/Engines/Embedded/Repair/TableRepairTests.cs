using Holdfast.Engines.Embedded.Tests.Files;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Engines.Embedded.Tests.Repair.Repairs;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Repair;

/// <summary>One table file has the sessions. The next one has the logouts of every tenth, and the flush of another database.</summary>
public sealed class TableRepairTests : IDisposable
{
    private const int Count = 1_000;
    private const int PerBlock = 48;

    private readonly DataFolder _folder = new();

    /// <summary>The mark of a new store, the logouts, and the sessions. RocksDB may rewrite a file, so their numbers have no order.</summary>
    private string[] Tables => [.. Directory.GetFiles(_folder.Database, "*.sst").OrderBy(file => new FileInfo(file).Length)];

    private string Largest => Tables[^1];

    private string Manifest => Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(20_000, 1, 1)]
    [InlineData(20_480, 4_096, 3)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_damaged_block_costs_only_its_entries(int at, int bytes, int blocks)
    {
        await FillAsync();
        var table = Largest;
        Spoil(table, at, bytes, withZeros: bytes > 1);

        var damage = Assert.Single(_folder.Repair());

        Assert.Equal((table, true), (damage.Path, damage.Loss is { From: not null, Until: not null }));
        Assert.InRange(await CountLostAsync(), 1, blocks * PerBlock);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_a_loss_the_index_of_users_begins_again()
    {
        await FillAsync();
        await using (var before = _folder.Open())
        {
            before.HoldCompactions();
            await before.Commit(Put(RecordFamilies.UserIndexHead.Key, "head"));
            Assert.Equal("head", await before.Text(RecordFamilies.UserIndexHead.Key));
        }

        Spoil(Largest, 20_000, 1, withZeros: false);
        _folder.Repair();

        await using var store = _folder.Open();
        Assert.Null(await store.Text(RecordFamilies.UserIndexHead.Key));
    }

    [Theory]
    [InlineData("footer")]
    [InlineData("index")]
    [InlineData("tail")]
    [InlineData("manifest")]
    [InlineData("end of the manifest")]
    [InlineData("no manifest")]
    [InlineData("CURRENT")]
    [InlineData("no CURRENT")]
    [InlineData("FORMAT")]
    [InlineData("no FORMAT")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Damaged_metadata_costs_no_session_and_no_logout(string part)
    {
        await FillAsync();
        var (current, format) = (Path.Combine(_folder.Database, "CURRENT"), Path.Combine(_folder.Data, "FORMAT"));
        Action damage = part switch
        {
            "footer" => () => Spoil(Largest, ^1),
            "index" => () => Spoil(Largest, ^1_500),
            "tail" => () => File.WriteAllBytes(Largest, File.ReadAllBytes(Largest)[..^2_000]),
            "manifest" => () => Spoil(Manifest, 200, 200),
            "end of the manifest" => () => File.WriteAllBytes(Manifest, File.ReadAllBytes(Manifest)[..^450]),
            "no manifest" => () => File.Delete(Manifest),
            "CURRENT" => () => Spoil(current, 3),
            "no CURRENT" => () => File.Delete(current),
            "FORMAT" => () => Spoil(format, 3),
            _ => () => File.Delete(format),
        };
        damage();

        _folder.RepairRefused();

        Assert.Equal(0, await CountLostAsync());
    }

    [Fact]
    public async Task A_missing_table_is_named_and_the_others_are_saved()
    {
        await FillAsync();
        var table = Largest;
        File.Delete(table);

        var damage = Assert.Single(_folder.RepairRefused());

        Assert.Equal((table, true), (damage.Path, damage.Loss is { Until: not null }));
        Assert.Equal(Count * 9 / 10, await CountLostAsync());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_journal_replaces_the_logouts_of_the_newest_table()
    {
        await FillAsync();
        File.Delete(Tables[^2]);

        _folder.RepairRefused();

        Assert.Equal(0, await CountLostAsync());
    }

    [Fact]
    public async Task A_table_that_a_crash_has_left_unfinished_is_no_damage()
    {
        await FillAsync();
        File.WriteAllBytes(Path.Combine(_folder.Database, "000999.sst"), File.ReadAllBytes(Largest)[..10_000]);

        Assert.Empty(_folder.Examine());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_compactions_the_files_alone_give_the_last_value_of_each_key()
    {
        Random random = new(TestRun.Seed);
        var expected = new string?[Count];
        await using (var store = _folder.Open())
        {
            for (var round = 0; round < 14; round++)
            {
                if (round % 6 == 5)
                {
                    await store.Commit(Flush(0));
                    Array.Clear(expected);
                }

                var changed = Enumerable.Range(0, Count).Where(_ => random.Next(3) == 0).ToList();
                changed.ForEach(number =>
                    expected[number] = random.Next(3) == 0 ? null : new string('v', random.Next(number < 20 ? 20_000 : 200))
                );
                await store.Commit([
                    .. changed.Select(number =>
                        expected[number] is { } value ? Put(Key($"{number}"), value) : new(ChangeKind.Delete, Key($"{number}"))
                    ),
                ]);
                await store.MergeAsync();
            }
        }

        Assert.Empty(_folder.Examine());
        File.Delete(Manifest);
        _folder.RepairRefused();

        await using var repaired = _folder.Open();
        Assert.Empty(await repaired.FindWrongAsync(Count, number => expected[number]));
    }

    [Fact]
    public async Task The_log_of_an_earlier_release_loses_only_its_damaged_record()
    {
        var large = new string('v', 70_000);
        var log = EarlierStore.Write(_folder, ("0", "in"), ("1", "lost"), ("2", large), ("0", null));
        Assert.Empty(_folder.Examine());
        Spoil(log, EarlierStore.RecordsOf(File.ReadAllBytes(log))[^5] + 4);

        _folder.RepairRefused();

        await using var store = _folder.Open();
        Assert.Empty(await store.FindWrongAsync(3, number => number == 2 ? large : null));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void The_files_of_each_release_can_be_read(int format)
    {
        var source = RepositoryRoot.Combine("tests", "EndToEnd", "Released", "Stores", $"format-{format}-data");
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(_folder.Data, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        Assert.Empty(_folder.Examine());
        File.Delete(Path.Combine(_folder.Database, "CURRENT"));
        Assert.Null(Assert.Single(_folder.Repair()).Loss);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_any_damage_every_read_works_and_each_loss_was_announced()
    {
        await FillAsync();
        Random random = new(TestRun.Seed);
        for (var round = 0; round < (TestRun.IsSoak ? 150 : 10); round++)
        {
            using var copy = _folder.Copy();
            foreach (var file in random.GetItems([.. copy.Snapshot().Keys.Order(StringComparer.Ordinal)], 2))
            {
                var bytes = File.ReadAllBytes(file);
                var at = random.Next(Math.Min(bytes.Length, random.Next(2) == 0 ? 8_192 : int.MaxValue));
                random.NextBytes(bytes.AsSpan(at, Math.Min(bytes.Length - at, 1 << random.Next(14))));
                File.WriteAllBytes(file, random.Next(4) == 0 ? bytes[..at] : bytes);
            }

            var findings = copy.Examine() is [] ? [] : copy.Repair();

            await using var store = copy.Open();
            var wrong = await store.FindWrongAsync(Count, number => number % 10 == 0 ? null : $"value {number}");
            var isWhole = wrong is [] && await store.Get("recent") == "v" && await store.Text(Key("flushed", 1)) is null;
            Assert.True(
                isWhole || findings.Exists(damage => damage.Loss is not null),
                $"round {round}: {string.Join(' ', findings)}"
            );
        }
    }

    private async Task FillAsync()
    {
        await using var store = _folder.Open();
        store.HoldCompactions(); // the tests need the tables apart
        await store.Commit([
            .. Enumerable.Range(0, Count).Select(number => Put(Key($"{number}"), $"value {number}", store.NowMs + 86_400_000)),
            Put(Key("flushed", 1), "v"),
        ]);
        await store.MergeAsync();
        await store.Commit(Flush(1));
        await store.Commit([
            .. Enumerable.Range(0, Count / 10).Select(tenth => new Change(ChangeKind.Delete, Key($"{10 * tenth}"))),
            Put(Key("later", 1), "v"),
        ]);
        await store.MergeAsync();
        await store.Set("recent", "v");
    }

    private async Task<int> CountLostAsync()
    {
        await using var store = _folder.Open();
        var wrong = await store.FindWrongAsync(Count, number => number % 10 == 0 ? null : $"value {number}");
        Assert.DoesNotContain(wrong, number => number % 10 == 0);
        Assert.Equal(
            (null, "v", "v"),
            (await store.Text(Key("flushed", 1)), await store.Text(Key("later", 1)), await store.Get("recent"))
        );
        return wrong.Count;
    }
}
