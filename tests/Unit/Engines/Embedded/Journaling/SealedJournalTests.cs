using Microsoft.Extensions.Logging;
using Xunit;
using static Holdfast.Testing.JournalFiles;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>After a clean stop, the end of the journal is known. What lies behind the end does not matter.</summary>
public sealed class SealedJournalTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_stop_changes_the_size_of_both_files_so_that_rsync_copies_them_again()
    {
        long[] running;
        await using (var store = _folder.Open())
        {
            await store.Set("user", "in");
            running = Sizes();
            await store.Delete("user");
        }

        Assert.Empty(Sizes().Intersect(running));

        long[] Sizes() => [new FileInfo(Newest(_folder.Data)).Length, new FileInfo(Older(_folder.Data)).Length];
    }

    [Fact]
    public async Task A_lost_tail_is_refused_until_the_operator_deletes_the_seal()
    {
        var beforeLogout = await LogInAndOutAsync();
        var log = _folder.NewestLog();

        foreach (var left in (byte[][])[beforeLogout[..Page], beforeLogout[..(2 * Page)], beforeLogout])
        {
            File.WriteAllBytes(log, left);
            _folder.AssertRefused(log, ".seal beside this file");
        }

        Unseal(_folder.Data);
        await using var store = _folder.Open();
        Assert.Equal("in", await store.Get("user"));
    }

    [Fact]
    public async Task A_copy_that_lacks_the_whole_last_generation_is_refused()
    {
        await using var store = _folder.Open();
        using var copy = _folder.Copy();
        await store.Set("user", "in");
        await store.MergeAsync();
        await store.DisposeAsync();

        var seal = Assert.Single(Seals(_folder.Data));
        File.Copy(seal, seal.Replace(_folder.Data, copy.Data, StringComparison.Ordinal));

        copy.AssertRefused(Older(copy.Data), "lacks writes");
    }

    /// <summary>Version 0.4.0 leaves a seal in place, and so does rsync without <c>--delete</c>.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_seal_of_an_earlier_stop_hides_no_later_write()
    {
        await _folder.Open().DisposeAsync();
        var earlier = Assert.Single(Seals(_folder.Data));
        await using var store = _folder.Open();
        Assert.Empty(Seals(_folder.Data));
        File.WriteAllBytes(earlier, []);
        await store.Set("user", "in");

        using var crashed = _folder.Copy();

        await using var started = crashed.Open();
        Assert.Equal("in", await started.Get("user"));
    }

    [Fact]
    public async Task The_seal_of_a_trial_start_of_a_copy_hides_no_write_of_the_same_generation()
    {
        await LogInAndOutAsync();
        var seal = Assert.Single(Seals(_folder.Data));
        File.Move(seal, $"{seal[..seal.LastIndexOf('-')]}-{2 * Page}.seal");

        await using var store = _folder.Open();

        Assert.Equal(("in", null), (await store.Get("other"), await store.Get("user")));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Damage_in_unused_space_is_logged_and_costs_nothing(bool isSealed, bool isFileUsedAgain)
    {
        await LogInAndOutAsync(isFileUsedAgain);
        var log = _folder.NewestLog();
        var bytes = File.ReadAllBytes(log);
        var last = SectorsOf(bytes)[^1];
        bytes[last + Page + 100] ^= (byte)(isSealed ? 0xFF : 4); // where the next frame would begin
        foreach (var at in (int[])[Sector, last + Sector, last + (2 * Page), bytes.Length - 1])
        {
            bytes[at] ^= 0xFF;
        }

        File.WriteAllBytes(log, bytes);
        if (!isSealed)
        {
            Unseal(_folder.Data);
        }

        LoggedLines lines = new();
        await using var store = EmbeddedSessionStore.Open(_folder.Options, TimeProvider.System, lines);

        Assert.Equal(("in", null), (await store.Get("other"), await store.Get("user")));
        Assert.Contains(lines.At(LogLevel.Warning), line => line.Contains("in unused space", StringComparison.Ordinal));
    }

    /// <summary>Returns the journal as it was before the logout.</summary>
    private async Task<byte[]> LogInAndOutAsync(bool isFileUsedAgain = false)
    {
        await using var store = _folder.Open();
        for (var lap = 0; lap < (isFileUsedAgain ? 2 : 0); lap++)
        {
            await store.Set("earlier", new string('e', 50_000));
            await store.MergeAsync();
        }

        await store.Set("user", "in");
        await store.Set("other", "in");
        var before = File.ReadAllBytes(_folder.NewestLog());
        await store.Delete("user");
        return before;
    }
}
