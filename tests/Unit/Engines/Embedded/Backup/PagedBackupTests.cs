using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Backup;

public sealed class PagedBackupTests : IDisposable
{
    private static readonly SessionKey s_key = EntryCalls.Key("index");

    private readonly DataFolder _folder = new();
    private readonly DataFolder _restored = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose()
    {
        _folder.Dispose();
        _restored.Dispose();
    }

    [Fact]
    public async Task A_backup_has_all_pages_and_no_readable_item()
    {
        await using var store = _folder.Open(_time);
        var list = await StoredList.CreateAsync(store, s_key);
        Assert.Equal(FormatFile.ExtendedWithJournal, new FormatFile(_folder.Data).Read());

        Assert.Equal(FormatFile.Extended, await BackUpAndRestoreAsync(store));

        Assert.Empty(DataFolder.FilesWith(StoredList.ItemPrefix, _restored.Data));
        await using var restored = _restored.Open(_time);
        Assert.Equal(1, await restored.SweepPagesAsync());
        await list.AssertWholeAsync(restored, s_key);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_has_the_older_format_after_the_last_paged_collection(bool expires)
    {
        await using var store = _folder.Open(_time);
        await store.Set("session", "v", ttlSeconds: 0);
        await StoredList.CreateAsync(store, s_key, store.NowMs + 1000);
        await store.MergeAsync();
        if (!expires)
        {
            await store.Commit(EntryCalls.Put(s_key, "packed", kind: EntryKind.List));
        }

        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(0, await store.SweepPagesAsync());

        Assert.Equal(FormatFile.WithSortedSets, await BackUpAndRestoreAsync(store));

        await using var restored = _restored.Open(_time);
        Assert.Equal(("v", expires ? null : "packed"), (await restored.Get("session"), await restored.Text(s_key)));
        Assert.Null((await restored.ReadAsync(s_key, default)).Expired);
    }

    private async Task<int> BackUpAndRestoreAsync(EmbeddedSessionStore store)
    {
        var backup = Path.Combine(_folder.Path, "backup");
        await store.BackupAsync(backup, new Progress<BackupProgress>(), default);
        await StoreBackup.RestoreAsync(backup, _restored.Options, default);
        return BackupManifest.Read(backup).Format;
    }
}
