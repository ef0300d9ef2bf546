using System.Text;
using System.Text.Json;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Engines.Embedded.Tests.Repair;
using Holdfast.Move;
using Holdfast.Storage;
using Holdfast.Tests.Architecture;
using Holdfast.Tests.Redis;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Tests.Move;

/// <summary>Holds each row of <see cref="RecordFamilies"/> against what the store does.</summary>
public sealed class RecordFamilyTests
{
    private const long Collection = 7;

    public static TheoryData<string> Names => [.. RecordFamilies.All.Select(family => family.Name)];

    [Fact]
    public void The_released_families_keep_their_keys()
    {
        const string Released =
            "backup canary/ ended/ fence/ history/ instances journal lease/ leaving/ left/ logout/ "
            + "messages/ move moved/ orphan/ owner/ page/ probe sentinel/ stop/ storage truncated upload/";

        Assert.Empty(
            Released
                .Split(' ')
                .Select(name => $"\0holdfast-{name}")
                .Except(RecordFamilies.All.Select(family => Encoding.ASCII.GetString(family.Prefix)))
        );
    }

    [Fact]
    public void Each_family_has_keys_of_its_own_and_an_owner_that_exists()
    {
        var classes = SourceTree.Files("src", "*.cs").Select(Path.GetFileNameWithoutExtension).ToList();

        Assert.All(RecordFamilies.All, family =>
            Assert.Single(RecordFamilies.All, other => other.Contains(SampleOf(family).Key))
        );
        Assert.Empty(RecordFamilies.All.Select(family => family.Owner).Except(classes));
    }

    [Theory]
    [MemberData(nameof(Names))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_family_passes_a_flush_a_backup_a_repair_a_full_disk_and_a_move(string name)
    {
        var family = RecordFamilies.All.Single(one => one.Name == name);
        var sample = SampleOf(family);
        using DataFolder first = new();
        using DataFolder restored = new();
        var backup = Path.Combine(first.Path, "backup");
        await using (var store = first.Open())
        {
            Change[] puts = family.Fate == RecordFate.KeptByEngine ? [] : [sample];
            Assert.Equal(StoreStatus.Ok, await store.Commit([Put(Key("user"), "in"), .. puts]));
            Assert.Equal(1, await store.Count(0));
            Assert.Equal(StoreStatus.Ok, await store.Commit([.. Enumerable.Range(0, Databases.Count).Select(Flush)]));
            await store.BackupAsync(backup, _ => { }, default);
        }

        await StoreBackup.RestoreAsync(backup, restored.Options, default);
        await ReopenAndCheckAsync();
        File.Delete(Path.Combine(restored.Database, "CURRENT"));
        restored.Repair();
        await ReopenAndCheckAsync();
        await CheckFullDiskAsync(restored, family);
        await using var moved = restored.Open();
        await CheckMoveAsync(moved, family);
        await moved.SweepPagesAsync();
        Assert.Equal(family.Fate == RecordFate.FollowsCollection, await moved.Text(sample.Key) is null);

        async Task ReopenAndCheckAsync()
        {
            await using var store = restored.Open();
            Assert.NotNull(await store.Text(sample.Key));
            Assert.Equal(0, await store.Count(0));
        }
    }

    /// <summary>Any value will do, except where a store or a move reads it.</summary>
    private static Change SampleOf(RecordFamily family) =>
        family == RecordFamilies.Page ? Put(PageKey.Of(Collection, 1), "page")
        : family == RecordFamilies.PageOwner ? PageOwner.Of(Key("index"), lastNumber: 1).ToPut(Collection)
        : family == RecordFamilies.Move
            ? Put(family.Key, JsonSerializer.Serialize(MoveState.None, MoveStateJson.Default.MoveState))
        : Put(family.HasSeveral ? family.KeyOf("sample") : family.Key, "sample");

    private static async Task CheckFullDiskAsync(DataFolder folder, RecordFamily family)
    {
        await using var store = folder.Open(change: options => options.MinFreeBytes = long.MaxValue / 32);
        await Eventually.TrueAsync(async () => !(await store.CheckHealthAsync(default)).IsHealthy, "a full disk");

        Assert.Equal(StoreStatus.OutOfSpace, await store.Commit(SampleOf(family)));
        Assert.Equal(
            family.MayUseReserve ? StoreStatus.Ok : StoreStatus.OutOfSpace,
            await store.Commit(SampleOf(family) with { MayUseDiskReserve = true })
        );
    }

    /// <summary>In each phase, the record comes from the new store. Of the old store's records, only its id comes along.</summary>
    private static async Task CheckMoveAsync(IEntryStore store, RecordFamily family)
    {
        var key = SampleOf(family).Key;
        StoreRecorder source = new();
        await using var old = await EmbeddedServer.StartAsync(recorder: source);
        var takesAnyValue = family.Fate == RecordFate.StaysInStore && family != RecordFamilies.Move;
        await source.Store.Commit([Put(Key("user"), "in"), .. takesAnyValue ? new[] { Put(key, "old") } : []]);
        await using var instance = await MovingInstance.StartAsync(store, old);

        await AssertOwnAsync();
        await instance.Mover.FinishAsync(isForced: false, default);
        await AssertOwnAsync();
        await instance.CopyUntilAsync(move => move.Phase == MovePhase.Done);
        await AssertOwnAsync();
        Assert.Equal(1, await store.Count(0));

        async Task AssertOwnAsync()
        {
            var text = await instance.Mover.Store.Text(key);
            Assert.NotNull(text);
            Assert.Equal(family == RecordFamilies.StorageId, text == "old");
        }
    }
}
