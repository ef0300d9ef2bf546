using Holdfast.Engines.Embedded;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>Where the length of the file <c>RESERVE</c> does not tell what it can release.</summary>
public sealed partial class FullDiskTests
{
    [Theory]
    [InlineData("ext4", true, 0)]
    [InlineData("ext4", true, 1024)] // the copy refuses values from its start
    [InlineData("btrfs", false, 16)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Deletes_succeed_on_a_full_disk_after_a_sparse_copy_and_on_btrfs(
        string type,
        bool isCopied,
        int minFreeMebibytes
    )
    {
        using LoopMount disk = Disk(type == "ext4" ? 40 : 256, type);
        string[] keys = Keys(0, 300);
        await using (EmbeddedSessionStore first = Open(disk, minFreeBytes: 0))
        {
            await AllStoredAsync(first, keys, key => key);
        }

        if (isCopied)
        {
            LoopMount.Must(
                "sh",
                "-c",
                "cd \"$0\" && mv data old && cp -a --sparse=always old data && rm -r old && sync -f .",
                disk.Folder
            );
        }

        await using EmbeddedSessionStore store = Open(disk, minFreeMebibytes * 1024 * 1024);
        await AllDeletedAsync(store, ["the store has started"]);
        disk.Fill();

        foreach (string key in keys)
        {
            await AllDeletedAsync(store, [key]);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_reserve_that_a_snapshot_shares_is_reported()
    {
        using LoopMount disk = Disk(256, "btrfs");
        await using EmbeddedSessionStore store = Open(disk, minFreeBytes: 0);
        await WaitUntilWritableAsync(store);
        Assert.Null(store.FindReserveProblem());

        LoopMount.Must("btrfs", "subvolume", "snapshot", disk.Folder, Path.Combine(disk.Folder, "snapshot"));

        Assert.Contains("a snapshot", store.FindReserveProblem(), StringComparison.Ordinal);
    }
}
