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

        Assert.Equal(FormatFile.OfBackups, await BackUpAndRestoreAsync(store));

        Assert.Empty(DataFolder.FilesWith(StoredList.ItemPrefix, _restored.Data));
        await using var restored = _restored.Open(_time);
        Assert.Equal(1, await restored.SweepPagesAsync());
        await list.AssertWholeAsync(restored, s_key);
    }

    private async Task<int> BackUpAndRestoreAsync(EmbeddedSessionStore store)
    {
        var backup = Path.Combine(_folder.Path, "backup");
        await store.BackupAsync(backup, _ => { }, default);
        await StoreBackup.RestoreAsync(backup, _restored.Options, default);
        return BackupManifest.Read(backup).Format;
    }
}
