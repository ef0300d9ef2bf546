using System.Text;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Tests.Repair;
using Holdfast.Storage;
using Holdfast.Values;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>The edits of collections that version 0.4.0 has written.</summary>
/// <remarks>That program made the folder, and was killed: one RPUSH of 17,000 times x, and then one each of 1, 2, 3 and 4.</remarks>
public sealed class OldEditTests : IDisposable
{
    private static readonly SessionKey s_key = Key("list");

    private readonly DataFolder _folder = DataFolder.CopyOf(
        RepositoryRoot.Combine("tests/Unit/Engines/Embedded/Files/edits-of-0.4.0")
    );

    private string BackupPath => Path.Combine(_folder.Path, "backup");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task They_hold_through_a_replay_a_backup_and_a_renewal()
    {
        using DataFolder other = new();
        await using var store = _folder.Open();
        await AssertListAsync(store, "1234");

        await store.BackupAsync(BackupPath, _ => { }, default);
        await StoreBackup.RestoreAsync(BackupPath, other.Options, default);

        await using var restored = other.Open(change: options => options.CacheBytes = 0);
        await AssertListAsync(restored, "1234");
        Assert.Equal(StoreStatus.Ok, await restored.Renew(s_key, lifeMs: 1_000_000_000));
        await AssertListAsync(restored, "1234");
    }

    [Fact]
    public async Task A_folder_with_a_journal_gets_the_newest_format_when_it_is_opened()
    {
        FormatFile format = new(_folder.Data);
        Assert.Equal(FormatFile.WithJournal, format.Read());

        await using var store = _folder.Open();

        Assert.Equal(FormatFile.Newest, format.Read());
    }

    [Fact]
    public async Task An_edit_whose_base_is_lost_leaves_a_readable_value()
    {
        Repairs.Spoil(_folder.NewestLog(), JournalFiles.SectorsOf(File.ReadAllBytes(_folder.NewestLog()))[^3]);

        Assert.Contains("2 later changes", Assert.Single(_folder.RepairRefused()).What);

        await using var repaired = _folder.Open();
        await AssertListAsync(repaired, "1");
    }

    [Fact]
    public async Task An_edited_collection_gets_its_name()
    {
        await using var store = _folder.Open(change: options => options.ListingSecret = new byte[32]);
        Assert.Equal(1, (await store.List(0)).Unlisted);

        await store.Capabilities.KeyNames!.StoreAsync([s_key], default);

        Assert.Equal(["list"], (await store.List(0)).Names);
        await AssertListAsync(store, "1234");
    }

    [Fact]
    public async Task An_added_expiry_fits_an_edited_collection()
    {
        await using var store = _folder.Open();
        var page = await store.Capabilities.Listing!.ListAsync(0, 0, 10, default);

        await store.Capabilities.KeyNames!.ExpireAsync(page.UnlistedWithoutTtl!, store.NowMs + 1_000_000_000, default);

        await AssertListAsync(store, "1234");
    }

    private static async Task AssertListAsync(EmbeddedSessionStore store, string digits)
    {
        ListValue list = new((await store.Read(s_key))!.Value.Value.ToMemory(), IMemoryMeter.None);
        Assert.Equal(
            [new('x', 17_000), .. digits.Select(digit => $"{digit}")],
            list.Items.Select(item => Encoding.ASCII.GetString(item.Span))
        );
    }
}
