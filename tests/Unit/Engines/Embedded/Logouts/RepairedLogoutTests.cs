using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.Repair;
using Holdfast.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Engines.Embedded.Tests.Repair.Repairs;
using static Holdfast.Storage.Contract.EntryCalls;
using static Holdfast.Testing.JournalFiles;

namespace Holdfast.Engines.Embedded.Tests.Logouts;

public sealed class RepairedLogoutTests : IDisposable
{
    private static readonly string[] s_keys = ["stays", "leaves", "returns", "ring", "no TTL"];

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_logout_holds_and_a_later_login_under_its_id_stays(bool isInTable)
    {
        await LoseLogoutsAsync(isInTable);

        Assert.Equal((null, 2), Repair(RecoveryChoice.None));

        Assert.Equal(["stays", "returns", "ring"], await FindAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_list_the_repair_has_a_doubt_and_can_end_all_sessions(bool isInTable)
    {
        await LoseLogoutsAsync(isInTable);
        Directory.Delete(ListFiles.FolderIn(_folder.Data), recursive: true);

        Assert.NotNull(Repair(RecoveryChoice.EndSessions).Doubt);

        Assert.Equal(["ring", "no TTL"], await FindAsync());
    }

    [Fact]
    public async Task A_list_that_began_after_the_oldest_session_is_a_doubt_only_while_that_session_lives()
    {
        await LoseLogoutsAsync(isInTable: true, beginsListLate: true);

        using StoreRepair repair = new(_folder.Data);
        repair.Examine(CancellationToken.None);

        Assert.Contains("older than", repair.FindDoubt(_time.GetUtcNow()));
        Assert.Null(repair.FindDoubt(_time.GetUtcNow().AddMinutes(59)));
    }

    /// <summary>Each start merges the journal into a new table file.</summary>
    private async Task LoseLogoutsAsync(bool isInTable, bool beginsListLate = false)
    {
        await using (var store = _folder.Open(_time))
        {
            await store.Commit([.. s_keys[..3].Select(key => Put(Key(key), "in", store.NowMs + 3_600_000))]);
            await store.Commit([.. s_keys[3..].Select(key => Put(Key(key), "for ever"))]);
        }

        if (beginsListLate)
        {
            Directory.Delete(ListFiles.FolderIn(_folder.Data), recursive: true);
        }

        _time.Advance(TimeSpan.FromMinutes(2));
        await using (var store = _folder.Open(_time))
        {
            await store.Commit([
                .. ((string[])["leaves", "returns", "no TTL"]).Select(key => new Change(ChangeKind.Delete, Key(key))),
            ]);
            _time.Advance(TimeSpan.FromMinutes(1));
            await (isInTable ? store.MergeAsync() : Task.CompletedTask);
            await store.Commit(Put(Key("returns"), "again", store.NowMs + 3_600_000));
        }

        if (isInTable)
        {
            Spoil(Directory.GetFiles(_folder.Database, "*.sst").Max()!, 20);
            Spoil(Older(_folder.Data), Page + 40); // otherwise the repair takes the logouts from the merged journal
        }
        else
        {
            Spoil(_folder.NewestLog(), Page + 40);
        }
    }

    private (string? Doubt, long Removed) Repair(RecoveryChoice choice)
    {
        using StoreRepair repair = new(_folder.Data) { Choice = choice };
        Assert.Contains(repair.Examine(CancellationToken.None), damage => damage.Loss is not null);
        var doubt = repair.FindDoubt(_time.GetUtcNow());
        repair.Apply(_time.GetUtcNow(), CancellationToken.None);
        return (doubt, repair.Removed);
    }

    private async Task<string[]> FindAsync()
    {
        await using var store = _folder.Open(_time);
        var entries = await Task.WhenAll(s_keys.Select(key => store.Read(Key(key))));
        return [.. s_keys.Where((_, index) => entries[index] is not null)];
    }
}
