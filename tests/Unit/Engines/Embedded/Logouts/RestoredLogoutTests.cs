using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Logouts;

public sealed class RestoredLogoutTests : IDisposable
{
    private const long HourMs = TimeSpan.MillisecondsPerHour;

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    private string Backups => Path.Combine(_folder.Path, "backups");

    private string Old => Path.Combine(_folder.Path, "data-old");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_logouts_since_the_backup_hold_and_a_login_from_before_it_stays()
    {
        await using (var store = _folder.Open(_time))
        {
            await LogInAsync(store, "stays", "leaves", "returns");
            await LogOutAsync(store, "returns");
            await LogInAsync(store, "returns");
            await BackUpAsync(store);
            await LogOutAsync(store, "leaves");
        }

        Directory.Move(_folder.Data, Old);

        Assert.Contains("No logout is undone.", await RestoreAsync());
        Assert.Equal(["stays", "returns"], await FindAsync("stays", "leaves", "returns"));
    }

    [Fact]
    public async Task A_killed_store_vouches_for_its_list_until_the_machine_boots()
    {
        await using var store = _folder.Open(_time);
        await LogInAsync(store, "leaves");
        await BackUpAsync(store);
        await LogOutAsync(store, "leaves");
        using var killed = _folder.Copy();
        using var cut = _folder.Copy();
        cut.PretendBoot();

        Assert.Null(FindSince(killed.Data).Doubt);
        Assert.Contains("may have had later ones", FindSince(cut.Data).Doubt);
    }

    [Fact]
    public async Task After_a_power_cut_the_start_completes_the_list_from_the_journal()
    {
        await using var store = _folder.Open(_time);
        await LogInAsync(store, "leaves");
        await BackUpAsync(store);
        await LogOutAsync(store, "leaves");
        using var cut = _folder.Copy();
        cut.PretendBoot();
        File.WriteAllBytes(ListFiles.Of(cut.Data)!.PathOf(0), []);

        await cut.Open(_time).DisposeAsync();

        var since = FindSince(cut.Data);
        Assert.Null(since.Doubt);
        Assert.Single(since.Logouts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_the_old_folder_the_operator_must_choose_and_the_copied_logouts_hold(bool endsSessions)
    {
        await using (var store = _folder.Open(_time))
        {
            await LogInAsync(store, "stays", "copied", "unknown");
            await store.Commit(Put(Key("ring"), "no TTL"));
            await BackUpAsync(store);
            await LogOutAsync(store, "copied");
            new ListMirror(store.Logouts, ListMirror.FolderIn(Backups, "-a"), NullLogger.Instance).Update();
            await LogOutAsync(store, "unknown");
        }

        Directory.Delete(_folder.Data, recursive: true);

        Assert.Contains("--keep-sessions", (await Assert.ThrowsAsync<IOException>(() => RestoreAsync())).Message);
        Assert.True(DataDirectory.IsAbsentOrEmpty(_folder.Data));
        await RestoreAsync(endsSessions ? RecoveryChoice.EndSessions : RecoveryChoice.KeepSessions);
        string[] expected = endsSessions ? ["ring"] : ["stays", "unknown", "ring"];
        Assert.Equal(expected, await FindAsync("stays", "copied", "unknown", "ring"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_flush_holds_unless_the_operator_undoes_it_and_then_the_logouts_still_hold(bool undoes)
    {
        await using (var store = _folder.Open(_time))
        {
            await LogInAsync(store, "stays", "leaves");
            await BackUpAsync(store);
            await LogOutAsync(store, "leaves");
            await store.Commit(new Change(ChangeKind.Flush, Databases.KeyOf(0, default)));
        }

        Directory.Move(_folder.Data, Old);
        await RestoreAsync(undoesFlushes: undoes);

        string[] expected = undoes ? ["stays"] : [];
        Assert.Equal(expected, await FindAsync("stays", "leaves"));
    }

    [Fact]
    public async Task A_second_restore_knows_the_logouts_of_both_stores_and_does_not_trust_the_first_alone()
    {
        await using (var store = _folder.Open(_time))
        {
            await LogInAsync(store, "stays", "first", "second");
            await BackUpAsync(store);
            await LogOutAsync(store, "first");
        }

        Directory.Move(_folder.Data, Old);
        await RestoreAsync();
        await using (var store = _folder.Open(_time))
        {
            await LogOutAsync(store, "second");
        }

        using DataFolder elsewhere = new();
        Directory.Move(_folder.Data, elsewhere.Data);

        await Assert.ThrowsAsync<IOException>(() => RestoreAsync());
        await RestoreAsync(oldData: elsewhere.Data);
        Assert.Equal(["stays"], await FindAsync("stays", "first", "second"));
    }

    [Fact]
    public async Task A_damaged_record_or_a_run_without_the_list_is_a_doubt()
    {
        await using (var store = _folder.Open(_time))
        {
            await LogInAsync(store, "leaves");
            await BackUpAsync(store);
            await LogOutAsync(store, "leaves");
        }

        using var damaged = DataFolder.CopyOf(_folder.Data);
        Repair.Repairs.Spoil(ListFiles.Of(damaged.Data)!.PathOf(0), ^10);
        using var before = DataFolder.CopyOf(_folder.Data);
        await _folder.Open(_time).DisposeAsync(); // as by version 0.7, which leaves the list alone
        Directory.Delete(ListFiles.FolderIn(_folder.Data), recursive: true);
        Directory.Move(ListFiles.FolderIn(before.Data), ListFiles.FolderIn(_folder.Data));

        Assert.Contains("lacks a part", FindSince(damaged.Data).Doubt);
        Assert.NotNull(FindSince(_folder.Data).Doubt);
        await _folder.Open(_time).DisposeAsync();
        Assert.Contains("lacks a part", FindSince(_folder.Data).Doubt);
    }

    [Fact]
    public async Task Locks_and_missing_keys_are_not_listed_but_a_session_that_loses_fields_is()
    {
        await using var store = _folder.Open(_time);
        await store.Commit(Put(Key("lock"), "token", store.NowMs + 30_000));
        await LogInAsync(store, "devices");

        await LogOutAsync(store, "lock", "missing");
        Assert.Equal(0, store.Logouts.End);

        await store.Commit(Put(Key("devices"), "one less", store.NowMs + HourMs) with { MayEndLogins = true });
        Assert.Equal(1, store.Logouts.End);
    }

    [Fact]
    public void The_list_keeps_its_size_and_shows_that_its_start_is_gone()
    {
        var files = ListFiles.New(ListFiles.FolderIn(_folder.Data));
        using LogoutList list = new(files, 3 * ListFiles.FileBytes, _time, NullLogger.Instance);
        ListedLogout[] thousand = [.. Enumerable.Repeat(new ListedLogout(ListedKind.Delete, AtMs: 1, new byte[32]), 1000)];

        for (var round = 0; round < 30; round++)
        {
            list.Append(thousand);
            files.CopyTo(Backups);
        }

        Assert.All([files, files with { Folder = Backups }], copy =>
        {
            Assert.Equal((3, 30_000), (copy.FindNumbers().Length, copy.FindEnd()));
            Assert.Equal(ListedKind.Gap, copy.Read(from: 0).First().Kind);
            Assert.Equal(5_000, copy.Read(from: 25_000).Count(record => record.Kind == ListedKind.Delete));
        });
    }

    private static Task<StoreStatus> LogInAsync(EmbeddedSessionStore store, params string[] users) =>
        store.Commit([.. users.Select(user => Put(Key(user), "in", store.NowMs + HourMs))]);

    private static Task<StoreStatus> LogOutAsync(EmbeddedSessionStore store, params string[] users) =>
        store.Commit([.. users.Select(user => new Change(ChangeKind.Delete, Key(user)))]);

    private Task BackUpAsync(EmbeddedSessionStore store) =>
        store.BackupAsync(Path.Combine(Backups, "monday"), _ => { }, CancellationToken.None);

    private LogoutsSinceBackup FindSince(string oldData) =>
        LogoutsSinceBackup.Find(Path.Combine(Backups, "monday"), Path.Combine(Backups, "new", "data"), oldData, backups: null);

    private Task<List<string>> RestoreAsync(
        RecoveryChoice choice = default,
        bool undoesFlushes = false,
        string? oldData = null
    ) =>
        StoreBackup.RestoreAsync(
            Path.Combine(Backups, "monday"),
            _folder.Options,
            CancellationToken.None,
            logouts: new RestoredLogouts(choice, oldData, Backups: null, undoesFlushes, _time)
        );

    private async Task<string[]> FindAsync(params string[] keys)
    {
        await using var store = _folder.Open(_time);
        var entries = await Task.WhenAll(keys.Select(key => store.Read(Key(key))));
        return [.. keys.Where((_, index) => entries[index] is not null)];
    }
}
