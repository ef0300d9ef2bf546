using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>
/// The store refuses to open a damaged folder. The message names the path, and the folder stays unchanged.
/// </summary>
public sealed class OpeningTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task What_was_acknowledged_is_there_after_reopening()
    {
        await Fill(100);

        await using EmbeddedSessionStore store = _folder.Open();
        for (int i = 0; i < 100; i++)
        {
            Assert.Equal(Value(i), await store.Get($"key{i}"));
        }
    }

    [Fact]
    public async Task A_closed_store_does_not_stay_in_memory()
    {
        WeakReference closed = await Task.Run(async () =>
        {
            await using EmbeddedSessionStore store = _folder.Open();
            return new WeakReference(store);
        });

        await Eventually.TrueAsync(
            () =>
            {
                GC.Collect();
                return !closed.IsAlive;
            },
            "the collection of the store");
    }

    [Fact]
    public async Task The_folder_is_its_owners_alone()
    {
        await Fill(1);

        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(_folder.Data));
    }

    [Fact]
    public async Task Rights_that_other_accounts_have_to_existing_files_are_removed()
    {
        await Fill(1);
        string link = Path.Combine(_folder.Data, "link");
        string elsewhere = Path.Combine(_folder.Path, "elsewhere");
        File.WriteAllText(elsewhere, "");
        File.CreateSymbolicLink(link, elsewhere);
        Permissions.Set(elsewhere, "rw-r--r--");
        Permissions.Set(_folder.Data, "rwxr-xr-x");
        Permissions.Set(_folder.Database, "rwxrwxrwx");
        Permissions.Set(Path.Combine(_folder.Data, "FORMAT"), "rw-r--r--");

        await using EmbeddedSessionStore store = _folder.Open();

        Assert.Equal("rwx------", Permissions.Of(_folder.Data));
        Assert.Equal("rwx------", Permissions.Of(_folder.Database));
        Assert.Equal("rw-------", Permissions.Of(Path.Combine(_folder.Data, "FORMAT")));
        Assert.Equal("rw-r--r--", Permissions.Of(elsewhere));
        Assert.Equal(Value(0), await store.Get("key0"));
    }

    [Fact]
    public void A_folder_with_other_files_is_refused_and_left_alone()
    {
        Directory.CreateDirectory(_folder.Data);
        File.WriteAllText(Path.Combine(_folder.Data, "thesis.txt"), "the only copy");

        RefusesAndChangesNothing(_folder.Data, "not a Holdfast store");
        Assert.Equal(["thesis.txt"], Directory.GetFileSystemEntries(_folder.Data).Select(Path.GetFileName));
    }

    [Fact]
    public void A_file_in_the_folders_place_is_refused()
    {
        File.WriteAllText(_folder.Data, "not a folder");

        Assert.Contains(_folder.Data, Assert.Throws<StoreOpenException>(() => _folder.Open()).Message, StringComparison.Ordinal);
        Assert.Equal("not a folder", File.ReadAllText(_folder.Data));
    }

    [Fact]
    public async Task A_store_that_is_open_is_refused_to_a_second_one()
    {
        await using EmbeddedSessionStore first = _folder.Open();
        await first.Set("key", "value");

        StoreOpenException refusal = Assert.Throws<StoreOpenException>(() => _folder.Open());

        Assert.Contains("another process", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(_folder.Data, refusal.Message, StringComparison.Ordinal);
        Assert.Equal("value", await first.Get("key"));
    }

    [Fact]
    public async Task A_newer_format_is_refused()
    {
        await Fill(1);
        File.WriteAllText(Path.Combine(_folder.Data, "FORMAT"), "holdfast embedded store, format 10\n");

        RefusesAndChangesNothing(Path.Combine(_folder.Data, "FORMAT"), "format 10");
    }

    [Theory]
    [InlineData("")]
    [InlineData("something else\n")]
    [InlineData("holdfast embedded store, format -1\n")]
    [InlineData("holdfast embedded store, format 94")]
    public async Task A_format_file_that_is_not_ours_is_refused(string text)
    {
        await Fill(1);
        File.WriteAllText(Path.Combine(_folder.Data, "FORMAT"), text);

        RefusesAndChangesNothing(Path.Combine(_folder.Data, "FORMAT"), "is not the FORMAT file");
    }

    [Fact]
    public async Task A_missing_format_file_makes_a_foreign_folder()
    {
        await Fill(1);
        File.Delete(Path.Combine(_folder.Data, "FORMAT"));

        RefusesAndChangesNothing(_folder.Data, "not a Holdfast store");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_flipped_bit_in_the_manifest_is_refused_wherever_it_is()
    {
        await using (EmbeddedSessionStore store = _folder.Open())
        {
            await FillAsync(store, 20);
            await store.CompactAllAsync();
        }

        string manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
        byte[] whole = File.ReadAllBytes(manifest);
        List<int> records = EarlierStore.RecordsOf(whole);
        Assert.True(records.Count > 2);
        foreach (int at in records.SelectMany(record => Enumerable.Range(record, 8))) // each header, and a byte of what it heads
        {
            byte[] flipped = [.. whole];
            flipped[at] ^= 4;
            File.WriteAllBytes(manifest, flipped);

            RefusesAndChangesNothing(manifest, "damaged or incomplete");
        }

        File.WriteAllBytes(manifest, whole);
        await using EmbeddedSessionStore reopened = _folder.Open();
        Assert.Equal(Value(19), await reopened.Get("key19"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("MANIFEST-999999\n")]
    [InlineData("MANI\0EST\n")]
    public async Task A_CURRENT_that_names_no_manifest_is_refused(string text)
    {
        await Fill(10);
        File.WriteAllText(Path.Combine(_folder.Database, "CURRENT"), text);

        RefusesAndChangesNothing(_folder.Database, "damaged or incomplete");
    }

    [Fact]
    public async Task A_missing_CURRENT_is_refused_again_and_again()
    {
        await Fill(10);
        File.Delete(Path.Combine(_folder.Database, "CURRENT"));

        RefusesAndChangesNothing(_folder.Database, "CURRENT is missing");
        RefusesAndChangesNothing(_folder.Database, "CURRENT is missing");
    }

    [Fact]
    public async Task A_missing_table_file_is_refused()
    {
        await using (EmbeddedSessionStore store = _folder.Open())
        {
            await FillAsync(store, 200);
            await store.CompactAllAsync();
        }

        File.Delete(Directory.GetFiles(_folder.Database, "*.sst").First());

        RefusesAndChangesNothing(_folder.Database, "damaged or incomplete");
    }

    [Fact]
    public async Task A_folder_whose_making_was_cut_off_is_made_anew()
    {
        Directory.CreateDirectory(_folder.Database);
        File.WriteAllText(Path.Combine(_folder.Data, "CREATING"), "");
        File.WriteAllText(Path.Combine(_folder.Database, "CURRENT"), "half");

        await using EmbeddedSessionStore store = _folder.Open();

        await store.Set("key", "value");
        Assert.Equal("value", await store.Get("key"));
    }

    [Fact]
    public async Task A_folder_whose_making_was_cut_off_at_its_first_step_is_made_anew()
    {
        Directory.CreateDirectory(_folder.Data);
        File.WriteAllText(Path.Combine(_folder.Data, "CREATING.tmp"), "");

        await using EmbeddedSessionStore store = _folder.Open();

        await store.Set("key", "value");
        Assert.Equal("value", await store.Get("key"));
    }

    [Fact]
    public async Task What_is_left_of_the_making_never_lets_acknowledged_data_be_made_anew()
    {
        await Fill(1);
        File.WriteAllText(Path.Combine(_folder.Data, "CREATING"), ""); // cut off after FORMAT, before this was removed
        await Fill(2);
        File.Delete(Path.Combine(_folder.Data, "FORMAT"));

        RefusesAndChangesNothing(_folder.Data, "not a Holdfast store");
    }

    [Fact]
    public async Task A_folder_that_holds_only_lost_and_found_is_empty()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Data, "lost+found"));

        await using EmbeddedSessionStore store = _folder.Open();

        Assert.True((await store.CheckHealthAsync(CancellationToken.None)).IsHealthy);
    }

    private static string Value(int i) => $"value {i} " + new string('x', 300);

    private async Task Fill(int count)
    {
        await using EmbeddedSessionStore store = _folder.Open();
        await FillAsync(store, count);
    }

    private static async Task FillAsync(EmbeddedSessionStore store, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await store.Set($"key{i}", Value(i));
        }
    }

    private void RefusesAndChangesNothing(string path, string reason) => _folder.AssertRefused(path, reason);
}
