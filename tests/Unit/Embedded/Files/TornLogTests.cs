using Microsoft.Extensions.Logging;
using Xunit;

namespace Holdfast.Embedded.Tests.Files;

/// <summary>After a power cut, a log can have its full length while its last pages were never written and read as zeros.</summary>
public sealed class TornLogTests : IDisposable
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
        string log = await WriteAsync(valueBytes);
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
        await WriteAsync(10);
        string manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
        File.AppendAllBytes(manifest, [1, 2, 3, 4, 0, 8, 1, 9, .. new byte[2047]]); // a header for 2048 bytes, and the first of them

        await using EmbeddedSessionStore store = _folder.Open();

        Assert.Equal("kept", await store.Get("first"));
    }

    [Fact]
    public async Task Zeros_before_a_later_record_are_refused()
    {
        string log = await WriteAsync(10_000, later: true);
        Change(log, bytes => bytes.AsSpan(Page, Page).Clear());

        AssertRefused(log);
    }

    [Fact]
    public async Task Zeros_before_the_records_of_a_later_log_are_refused()
    {
        string log = await WriteAsync(10_000);
        File.Copy(log, Path.Combine(_folder.Database, "1000000.log"));
        Change(log, bytes => bytes.AsSpan(Page).Clear());

        AssertRefused(log);
    }

    [Theory]
    [InlineData(20, 1)] // the content of the first record
    [InlineData(5, 0x20)] // its length, which now reaches into the zeros
    public async Task Damage_before_a_torn_record_is_refused(int at, byte bit)
    {
        string log = await WriteAsync(10_000);
        Change(log, bytes => bytes.AsSpan(Page).Clear());
        Change(log, bytes => bytes[at] ^= bit);

        AssertRefused(log);
    }

    [Fact]
    public async Task Zeros_that_fill_no_sector_are_refused()
    {
        string log = await WriteAsync(10_000);
        Change(log, bytes => bytes.AsSpan(bytes.Length - (bytes.Length % 512) + 1).Clear());
        Change(log, bytes => bytes[^(bytes.Length % 512)] = 1);

        AssertRefused(log);
    }

    private static void Change(string log, Action<byte[]> change)
    {
        byte[] bytes = File.ReadAllBytes(log);
        change(bytes);
        File.WriteAllBytes(log, bytes);
    }

    private async Task<string> WriteAsync(int lastValueBytes, bool later = false)
    {
        await using EmbeddedSessionStore store = _folder.Open();
        await store.Set("first", "kept");
        await store.Set("logged out", "value");
        await store.Delete("logged out");
        await store.Set("last", new string('x', lastValueBytes));
        if (later)
        {
            await store.Set("later", "value");
        }

        return _folder.NewestLog();
    }

    private void AssertRefused(string log)
    {
        Dictionary<string, string> before = _folder.Snapshot();

        StoreOpenException refusal = Assert.Throws<StoreOpenException>(() => _folder.Open());

        Assert.Contains($"{log}: the database is damaged", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, _folder.Snapshot());
    }
}
