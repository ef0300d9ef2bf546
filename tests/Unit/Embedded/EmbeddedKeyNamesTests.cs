using Holdfast.Embedded.Backup;
using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Xunit;
using static Holdfast.Sessions.Contract.EntryCalls;

namespace Holdfast.Embedded.Tests;

public sealed class EmbeddedKeyNamesTests : KeyNamesContract
{
    private readonly DataFolder _folder = new();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_added_expiry_fits_an_edited_collection_and_keeps_older_versions_out()
    {
        var (text, backup) = (new string('x', 20_000), Path.Combine(_folder.Path, "backup"));
        await using var store = _folder.Open(Clock);
        await store.Commit(Put(Key("a"), text, kind: EntryKind.List));
        await store.Commit(Put(Key("a"), $"{text}y", kind: EntryKind.List));
        var page = await store.Capabilities.Listing!.ListAsync(0, 0, 10, default);

        await store.Capabilities.KeyNames!.ExpireAsync(page.UnlistedWithoutTtl!, store.NowMs + 1000, default);

        Assert.Equal($"{text}y", await store.Text(Key("a")));
        Assert.EndsWith("format 7\n", await File.ReadAllTextAsync(Path.Combine(_folder.Data, "FORMAT")));
        await store.BackupAsync(backup, new Progress<BackupProgress>(), default);
        Assert.Contains("0.4 and earlier", StoreBackup.FindVersionLimit(backup));
    }

    protected override Task<IEntryStore> OpenAsync(byte[] secret, byte[] previous) =>
        Task.FromResult<IEntryStore>(
            _folder.Open(Clock, options => (options.ListingSecret, options.PreviousListingSecret) = (secret, previous))
        );
}
