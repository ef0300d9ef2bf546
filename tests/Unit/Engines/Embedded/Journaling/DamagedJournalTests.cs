using Xunit;
using static Holdfast.Testing.JournalFiles;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>What no power cut explains is refused. The message names the file, and the folder stays unchanged.</summary>
public sealed class DamagedJournalTests : IDisposable
{
    private const int Count = 20;

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_flipped_bit_is_refused_in_every_write_even_in_the_last(bool isSealed)
    {
        var log = await FillAsync(isSealed);
        var whole = File.ReadAllBytes(log);
        var sectors = SectorsOf(whole);
        int[] places = [0, sectors[0], sectors[sectors.Count / 2], sectors[^3], sectors[^2], sectors[^1]];
        foreach (var at in places.SelectMany(sector => (int[])[0, 4, 8, 12, 20, Sector - 1], (sector, offset) => sector + offset))
        {
            byte[] flipped = [.. whole];
            flipped[at] ^= 4;
            File.WriteAllBytes(log, flipped);

            _folder.AssertRefused(log);
        }

        File.WriteAllBytes(log, whole);
        await AssertAllThereAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(-4)] // the last sector of the write before the last
    public async Task Zeros_before_a_later_write_are_refused(int sector)
    {
        var log = await FillAsync();
        var bytes = File.ReadAllBytes(log);
        var sectors = SectorsOf(bytes);
        bytes.AsSpan(sectors[(sectors.Count + sector) % sectors.Count], Sector).Clear();
        File.WriteAllBytes(log, bytes);

        _folder.AssertRefused(log);
    }

    [Fact]
    public async Task Zeros_that_fill_no_sector_are_refused()
    {
        var log = await FillAsync();
        var bytes = File.ReadAllBytes(log);
        bytes.AsSpan(SectorsOf(bytes)[^1] + 20).Clear();
        File.WriteAllBytes(log, bytes);

        _folder.AssertRefused(log);
    }

    [Fact]
    public async Task A_sector_in_the_place_of_another_is_refused()
    {
        var log = await FillAsync();
        var bytes = File.ReadAllBytes(log);
        var sectors = SectorsOf(bytes);
        bytes.AsSpan(sectors[^2], Sector).CopyTo(bytes.AsSpan(sectors[^1]));
        File.WriteAllBytes(log, bytes);

        _folder.AssertRefused(log);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_missing_or_empty_file_is_refused(bool isNewest)
    {
        await FillAsync();
        var log = isNewest ? Newest(_folder.Data) : Older(_folder.Data);

        File.WriteAllBytes(log, []);
        _folder.AssertRefused(log);
        File.Delete(log);
        _folder.AssertRefused(log);
    }

    [Fact]
    public async Task A_journal_from_an_earlier_time_is_refused()
    {
        var log = await FillAsync();
        var earlier = File.ReadAllBytes(log);
        await AssertAllThereAsync();
        await AssertAllThereAsync();
        File.WriteAllBytes(log, earlier);

        _folder.AssertRefused(Path.GetDirectoryName(log)!);
    }

    [Fact]
    public async Task A_manifest_that_has_lost_a_merge_is_refused_and_its_table_file_is_kept()
    {
        string manifest;
        long length;
        await using (var store = _folder.Open())
        {
            manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
            length = new FileInfo(manifest).Length;
            for (var round = 0; round < 2; round++)
            {
                await store.Set($"key{round}", "value");
                await store.MergeAsync();
            }
        }

        File.WriteAllBytes(manifest, File.ReadAllBytes(manifest)[..(int)length]);

        _folder.AssertRefused(_folder.Data);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_manifest_that_has_lost_the_merge_of_a_start_is_refused_and_stays_as_it_is(bool endsInZeros)
    {
        await FillAsync();
        await _folder.Open().DisposeAsync();
        var manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
        var whole = File.ReadAllBytes(manifest);
        var records = Files.EarlierStore.RecordsOf(whole);
        var lastTable = whole.AsSpan().LastIndexOf((byte[])[.. Enumerable.Repeat((byte)0xFF, 16), 16]); // the range of the mark
        var lost = records.Last(record => record < lastTable);
        byte[] torn = [1, 2, 3, 4, 0, 8, 1, 9, .. new byte[2047]]; // a header for 2048 bytes, and the first of them
        File.WriteAllBytes(manifest, [.. whole[..lost], .. endsInZeros ? torn : []]);

        _folder.AssertRefused(_folder.Data);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_damaged_mark_in_a_table_file_costs_no_write_of_the_journal(bool hasRotated)
    {
        await using (var store = _folder.Open())
        {
            await store.Set("key0", "older");
            await (hasRotated ? store.MergeAsync() : Task.CompletedTask);
            await Task.WhenAll(Enumerable.Range(0, Count).Select(number => store.Set($"key{number}", Value(number))));
        }

        var table = Directory.GetFiles(_folder.Database, "*.sst").Max()!;
        var bytes = File.ReadAllBytes(table);
        bytes[20] ^= 4; // its only block of entries
        File.WriteAllBytes(table, bytes);

        // Each start adds a file, so the later ones find a compaction due.
        for (var start = 0; start < 6; start++)
        {
            await AssertAllThereAsync();
        }
    }

    private static string Value(int number) => $"value {number} {new string('x', 1_200)}"; // three sectors

    /// <param name="isSealed">False for a journal as a crash leaves it, in which damage is harder to tell.</param>
    private async Task<string> FillAsync(bool isSealed = false)
    {
        await using (var store = _folder.Open())
        {
            for (var number = 0; number < Count; number++)
            {
                await store.Set($"key{number}", Value(number));
            }
        }

        if (!isSealed)
        {
            Unseal(_folder.Data);
        }

        return _folder.NewestLog();
    }

    private async Task AssertAllThereAsync()
    {
        await using var store = _folder.Open();
        for (var number = 0; number < Count; number++)
        {
            Assert.Equal(Value(number), await store.Get($"key{number}"));
        }
    }
}
