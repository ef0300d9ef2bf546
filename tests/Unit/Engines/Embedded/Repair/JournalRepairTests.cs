using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Repair;
using Holdfast.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Engines.Embedded.Tests.Repair.Repairs;
using static Holdfast.Storage.Contract.EntryCalls;
using static Holdfast.Testing.JournalFiles;

namespace Holdfast.Engines.Embedded.Tests.Repair;

public sealed class JournalRepairTests : IDisposable
{
    private const int Count = 10;

    private static readonly DateTimeOffset s_start = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly string s_value = new('v', 1_200); // three sectors

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(0, 0, false, true)]
    [InlineData(4, 0, true, false)]
    [InlineData(4, 1, false, false)]
    [InlineData(4, 2, true, true)]
    [InlineData(9, 0, false, false)]
    [InlineData(9, 2, true, true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_damaged_sector_costs_only_its_write(int write, int sector, bool withZeros, bool isSealed)
    {
        Spoil(await FillAsync(), ((write + 1) * Page) + (sector * Sector), Sector, withZeros);
        if (!isSealed)
        {
            Unseal(_folder.Data);
        }

        Assert.NotNull(Assert.Single(_folder.RepairRefused()).Loss);

        await AssertLostAsync(write);
    }

    [Fact]
    public async Task The_records_around_the_damage_within_one_frame_are_saved_with_their_logout()
    {
        await using (var store = _folder.Open())
        {
            await store.Set("out", "in");
            await store.Commit([
                .. Enumerable.Range(0, Count).Select(number => Put(Key($"{number}"), s_value)),
                new(ChangeKind.Delete, Key("out")),
            ]);
        }

        Spoil(_folder.NewestLog(), 2 * Page);
        Spoil(_folder.NewestLog(), (2 * Page) + (11 * Sector));
        _folder.RepairRefused();

        await AssertLostAsync(0, 4);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public async Task The_records_of_other_databases_are_found_behind_the_damage(int database)
    {
        await using (var store = _folder.Open())
        {
            await store.Commit(Put(Key("out", database), "in"));
            await store.Commit(
                Put(Key("lost"), s_value),
                Put(Key("kept", database), s_value),
                new(ChangeKind.Delete, Key("out", database))
            );
        }

        Spoil(_folder.NewestLog(), 2 * Page);
        _folder.RepairRefused();

        Assert.Equal(FormatFile.Newest, new FormatFile(_folder.Data).Read());
        await using var repaired = _folder.Open();
        Assert.Equal((s_value, null), (await repaired.Text(Key("kept", database)), await repaired.Text(Key("out", database))));
    }

    [Fact]
    public async Task The_writes_around_the_damage_tell_its_time()
    {
        FakeTimeProvider time = new(s_start);
        await using (var store = _folder.Open(time))
        {
            for (var minute = 0; minute < Count; minute++)
            {
                await store.Commit(
                    Put(new("\0holdfast-canary"u8.ToArray()), "v", store.NowMs + 60_000),
                    Put(Key("session"), "v", store.NowMs + 86_400_000)
                );
                time.Advance(TimeSpan.FromMinutes(1));
            }
        }

        Spoil(_folder.NewestLog(), 6 * Page);

        Assert.Contains(
            "from about 2026-03-01 12:03:57 UTC to 2026-03-01 12:06:03 UTC",
            Assert.Single(_folder.Examine()).ToString()
        );
    }

    [Theory]
    [InlineData("header", Count)]
    [InlineData("older file", Count)]
    [InlineData("end", 7)]
    [InlineData("newest file", 0)]
    [InlineData("folder", 0)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_lost_part_is_reported_as_a_loss_only_if_it_had_writes(string part, int saved)
    {
        var log = await FillAsync();
        Action lose = part switch
        {
            "header" => () => Spoil(log, 20),
            "older file" => () => File.Delete(Older(_folder.Data)),
            "end" => () => File.WriteAllBytes(log, File.ReadAllBytes(log)[..(8 * Page)]),
            "newest file" => () => File.Delete(log),
            _ => () => Directory.Delete(Path.GetDirectoryName(log)!, recursive: true),
        };
        lose();

        Assert.All(_folder.RepairRefused(), damage => Assert.Equal(saved < Count, damage.Loss is not null));
        await AssertLostAsync([.. Enumerable.Range(saved, Count - saved)]);
    }

    [Fact]
    public async Task A_file_from_an_earlier_time_undoes_no_logout()
    {
        var log = await FillAsync();
        var earlier = File.ReadAllBytes(log);
        await using (var store = _folder.Open())
        {
            await store.Delete("3");
        }

        await _folder.Open().DisposeAsync();
        File.WriteAllBytes(log, earlier);
        _folder.RepairRefused();

        await AssertLostAsync(3);
    }

    [Fact]
    public async Task A_torn_last_write_is_no_damage()
    {
        Spoil(await FillAsync(), (Count * Page) + Sector, Sector, withZeros: true);
        Unseal(_folder.Data);

        Assert.Empty(_folder.Examine());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_an_interruption_at_any_rename_no_start_succeeds_before_a_second_repair()
    {
        Spoil(await FillAsync(), Page);
        File.WriteAllText(Path.Combine(new RepairSwap(_folder.Data).Begin(), "half"), "left by a kill before the commit");
        using (StoreRepair repair = new(_folder.Data))
        {
            repair.Examine(CancellationToken.None);
            repair.Prepare(CancellationToken.None);
        }

        for (var done = 0; done <= 6; done++)
        {
            using var copy = _folder.Copy();
            new RepairSwap(copy.Data).PlanMoves()[..done].ForEach(move => Directory.Move(move.From, move.To));

            copy.RepairRefused();

            await using var store = copy.Open();
            Assert.Equal([0], await store.FindWrongAsync(Count, _ => s_value));
        }
    }

    [Fact]
    public async Task A_folder_that_is_absent_in_use_or_of_a_later_version_is_refused()
    {
        Assert.Contains("not a Holdfast store", Assert.Throws<StoreOpenException>(() => new StoreRepair(_folder.Data)).Message);
        Assert.False(Directory.Exists(_folder.Data));
        await using (_folder.Open())
        {
            Assert.Contains("in use", Assert.Throws<StoreOpenException>(() => new StoreRepair(_folder.Data)).Message);
        }

        new FormatFile(_folder.Data).Write(FormatFile.Newest + 1);
        Assert.Contains("version that wrote it", Assert.Throws<StoreOpenException>(_folder.Examine).Message);
    }

    private async Task<string> FillAsync()
    {
        await using var store = _folder.Open();
        for (var number = 0; number < Count; number++)
        {
            await store.Set($"{number}", s_value);
        }

        return _folder.NewestLog();
    }

    private async Task AssertLostAsync(params int[] lost)
    {
        await using var store = _folder.Open();
        Assert.Empty(await store.FindWrongAsync(Count, number => lost.Contains(number) ? null : s_value));
        Assert.Null(await store.Get("out"));
    }
}
