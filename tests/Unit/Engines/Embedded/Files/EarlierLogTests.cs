using Holdfast.Engines.Embedded.Files;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>
/// The log of RocksDB in a store without a journal. After a power cut, it can have its full length while its last pages were never written
/// and read as zeros. All other damage is refused.
/// </summary>
public sealed class EarlierLogTests : IDisposable
{
    private const int Page = 4096;
    private const int Block = 32 * 1024;

    private readonly DataFolder _folder = new();
    private readonly LoggedLines _lines = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(10_000, Page)]
    [InlineData(10_000, 2 * Page)]
    [InlineData(10_000, Page + 512)]
    [InlineData(100_000, Page)] // this record has a part in each of four blocks
    [InlineData(100_000, Block)]
    [InlineData(100_000, (2 * Block) + Page)]
    public async Task A_last_record_that_ends_in_zeros_is_dropped_and_logged(int valueBytes, int zerosFrom)
    {
        string log = Write(valueBytes);
        Change(log, bytes => bytes.AsSpan(zerosFrom).Clear());

        await using (EmbeddedSessionStore store = EmbeddedSessionStore.Open(_folder.Options, TimeProvider.System, _lines))
        {
            Assert.Equal("kept", await store.Get("first"));
            Assert.Null(await store.Get("logged out"));
            Assert.Null(await store.Get("last"));
            await store.Set("next", "written");
        }

        Assert.Contains(
            log,
            Assert.Single(_lines.At(LogLevel.Warning), line => line.Contains("power cut", StringComparison.Ordinal))
        );
        await using EmbeddedSessionStore again = _folder.Open();
        Assert.Equal("kept", await again.Get("first"));
        Assert.Equal("written", await again.Get("next"));
    }

    [Fact]
    public async Task A_last_record_of_the_manifest_that_ends_in_zeros_is_dropped()
    {
        Write(10);
        string manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
        File.AppendAllBytes(manifest, [1, 2, 3, 4, 0, 8, 1, 9, .. new byte[2047]]); // a header for 2048 bytes, and the first of them

        await using EmbeddedSessionStore store = _folder.Open();

        Assert.Equal("kept", await store.Get("first"));
    }

    [Fact]
    public void Zeros_before_a_later_record_are_refused()
    {
        string log = Write(10_000, later: true);
        Change(log, bytes => bytes.AsSpan(Page, Page).Clear());

        AssertRefused(log);
    }

    [Fact]
    public void Zeros_before_the_records_of_a_later_log_are_refused()
    {
        string log = Write(10_000);
        File.Copy(log, Path.Combine(_folder.Database, "1000000.log"));
        Change(log, bytes => bytes.AsSpan(Page).Clear());

        AssertRefused(log);
    }

    [Theory]
    [InlineData(20, 1)] // the content of the first record
    [InlineData(5, 0x20)] // its length, which now reaches into the zeros
    public void Damage_before_a_torn_record_is_refused(int at, byte bit)
    {
        string log = Write(10_000);
        Change(log, bytes => bytes.AsSpan(Page).Clear());
        Change(log, bytes => bytes[at] ^= bit);

        AssertRefused(log);
    }

    [Fact]
    public void Zeros_that_fill_no_sector_are_refused()
    {
        string log = Write(10_000);
        Change(log, bytes => bytes.AsSpan(bytes.Length - (bytes.Length % 512) + 1).Clear());
        Change(log, bytes => bytes[^(bytes.Length % 512)] = 1);

        AssertRefused(log);
    }

    [Fact]
    public async Task A_flipped_byte_in_the_log_is_refused_wherever_it_is()
    {
        string log = Fill(200);
        byte[] whole = File.ReadAllBytes(log);
        Assert.True(whole.Length > 10_000);
        foreach (double where in new[] { 0.01, 0.1, 0.3, 0.5, 0.7, 0.9 })
        {
            byte[] flipped = [.. whole];
            flipped[(int)(whole.Length * where)] ^= 0x10;
            File.WriteAllBytes(log, flipped);

            AssertRefused(log);
        }

        File.WriteAllBytes(log, whole);
        await using EmbeddedSessionStore store = _folder.Open();
        Assert.Equal(Value(199), await store.Get("key199"));
    }

    [Fact]
    public async Task A_flipped_bit_in_the_header_of_a_record_is_refused_wherever_it_is()
    {
        string log = Fill(50);
        byte[] whole = File.ReadAllBytes(log);
        List<int> records = EarlierStore.RecordsOf(whole);
        Assert.True(records.Count >= 50);
        foreach (int record in new[] { records[0], records[1], records[records.Count / 2], records[^2], records[^1] })
        {
            for (int at = 0; at < 7; at++)
            {
                foreach (byte bit in new byte[] { 1, 4, 0x80 })
                {
                    byte[] flipped = [.. whole];
                    flipped[record + at] ^= bit;
                    File.WriteAllBytes(log, flipped);

                    AssertRefused(log);
                }
            }
        }

        File.WriteAllBytes(log, whole);
        await using EmbeddedSessionStore store = _folder.Open();
        Assert.Equal(Value(49), await store.Get("key49"));
    }

    [Fact]
    public void A_log_cut_anywhere_in_its_last_record_loses_that_one_alone()
    {
        byte[] whole = File.ReadAllBytes(Fill(20));
        int last = EarlierStore.RecordsOf(whole)[^1];
        string cut = Path.Combine(_folder.Path, "cut.log");
        for (int length = last; length <= whole.Length; length++)
        {
            File.WriteAllBytes(cut, whole[..length]);
            Assert.Null(WalVerifier.Check(cut).Damage);
        }

        File.WriteAllBytes(cut, [.. whole, .. new byte[40_000]]); // room that was never written
        Assert.Null(WalVerifier.Check(cut).Damage);
        File.WriteAllBytes(cut, [.. whole, .. new byte[40_000], 1]);
        Assert.NotNull(WalVerifier.Check(cut).Damage);
    }

    [Fact]
    public void A_missing_log_is_refused()
    {
        File.Delete(Fill(200));

        _folder.AssertRefused(_folder.Database);
    }

    [Fact]
    public async Task A_torn_tail_of_the_log_loses_only_the_write_that_was_torn()
    {
        string log = Fill(200);
        using (FileStream stream = new(log, FileMode.Open))
        {
            stream.SetLength(stream.Length - 5);
        }

        await using EmbeddedSessionStore store = _folder.Open();
        for (int i = 0; i < 199; i++)
        {
            Assert.Equal(Value(i), await store.Get($"key{i}"));
        }

        Assert.Null(await store.Get("key199"));
        await store.Set("key199", "again");
        Assert.Equal("again", await store.Get("key199"));
    }

    [Theory]
    [InlineData("journal/0.log.tmp")]
    [InlineData("journal/1.log.tmp")]
    [InlineData("FORMAT.tmp")]
    public async Task An_upgrade_that_is_interrupted_keeps_the_format_and_begins_again(string blocked)
    {
        Fill(20);
        Directory.CreateDirectory(Path.Combine(_folder.Data, blocked)); // cannot be written as a file
        Assert.Throws<StoreOpenException>(() => _folder.Open());
        Assert.Equal(FormatFile.Encrypted, new FormatFile(_folder.Data).Read());
        Directory.Delete(Path.Combine(_folder.Data, blocked));

        await using EmbeddedSessionStore store = EmbeddedSessionStore.Open(_folder.Options, TimeProvider.System, _lines);

        Assert.Equal((Value(0), Value(19)), (await store.Get("key0"), await store.Get("key19")));
        Assert.Equal(FormatFile.Newest, new FormatFile(_folder.Data).Read());
        Assert.Single(_lines.At(LogLevel.Information), line =>
            line.Contains("has format 9 from now on", StringComparison.Ordinal)
        );
    }

    private static void Change(string log, Action<byte[]> change)
    {
        byte[] bytes = File.ReadAllBytes(log);
        change(bytes);
        File.WriteAllBytes(log, bytes);
    }

    private static string Value(int i) => $"value {i} " + new string('x', 300);

    private string Fill(int count) =>
        EarlierStore.Write(_folder, Enumerable.Range(0, count).Select(i => ($"key{i}", (string?)Value(i))));

    private string Write(int lastValueBytes, bool later = false)
    {
        (string, string?)[] writes =
        [
            ("first", "kept"),
            ("logged out", "value"),
            ("logged out", null),
            ("last", new string('x', lastValueBytes)),
            ("later", "value"),
        ];
        return EarlierStore.Write(_folder, later ? writes : writes[..^1]);
    }

    private void AssertRefused(string log) => _folder.AssertRefused($"{log}: the database is damaged");
}
