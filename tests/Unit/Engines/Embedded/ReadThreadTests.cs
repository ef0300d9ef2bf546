using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>A thread that sockets share reads no file before such reads have proved quick. What is on the disk is found all the same.</summary>
public sealed class ReadThreadTests
{
    [Fact]
    public async Task A_small_entry_in_memory_is_read_on_the_callers_thread()
    {
        using DataFolder folder = new();
        await using var store = folder.Open();
        await store.Commit(Put(Key("a"), "v"));

        var read = await await OnOwnThreadAsync(() => ReadAsync(store, Key("a")));

        Assert.Equal((StoreStatus.Ok, false), read);
    }

    [Fact]
    public async Task No_entry_of_a_file_that_is_not_in_memory_looks_missing()
    {
        SessionKey[] keys = [.. Enumerable.Range(0, 300).Select(number => Key($"k{number}"))];
        using DataFolder folder = new();
        await using (var filled = folder.Open())
        {
            await filled.Commit([.. keys.Select(key => Put(key, new string('x', 5_000)))]);
            await filled.CompactAllAsync();
        }

        // If the pool finishes a read before its caller awaits it, the caller cannot see that the read has left its thread.
        await Eventually.TrueAsync(
            async () =>
            {
                await using var store = folder.Open();

                var (started, ownFileReads) = await OnOwnThreadAsync(() =>
                    (keys.Select(key => ReadAsync(store, key)).ToList(), FileReads.OfThisThread)
                );
                var reads = await Task.WhenAll(started);

                Assert.All(reads, read => Assert.Equal(StoreStatus.Ok, read.Status));
                Assert.InRange(ownFileReads, 0, keys.Length - 1);
                return reads.Any(read => read.IsOnPool);
            },
            "a read on the thread pool"
        );
    }

    private static Task<T> OnOwnThreadAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static async Task<(StoreStatus Status, bool IsOnPool)> ReadAsync(EmbeddedSessionStore store, SessionKey key) =>
        ((await store.ReadAsync(key, CancellationToken.None)).Status, Thread.CurrentThread.IsThreadPoolThread);
}
