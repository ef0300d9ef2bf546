using System.Globalization;
using Holdfast.Acceptance.Load;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Transactions;

/// <summary>What Redis clients were promised holds through a kill under load. Each engine inherits this test.</summary>
public abstract class KilledTransactionContract
{
    private const int Flushed = 3;
    private const long RenewedLifeMilliseconds = 7_260_000;

    [Fact]
    public async Task Transactions_scripts_flushes_and_renewals_hold_through_SIGKILL()
    {
        await using IKillableStore store = CreateStore();
        await store.StartAsync();
        await TinyPages.WaitUntilUsedAsync(store.Address);
        SlidingIndex index = new("index");
        Random random = new(TestRun.Seed);
        CounterPair[] pairs = [.. Enumerable.Range(0, 8).Select(number => new CounterPair(number))];
        for (int round = 0; round < TestRun.Count(2, whenLong: 4, whenSoak: 10); round++)
        {
            long indexed = index.Acknowledged;
            Task[] loads = [.. pairs.SelectMany(pair => pair.Start(store.Address)), index.RunAsync(store.Address)];
            int increments = random.Next(1, 30);
            await Eventually.TrueAsync(
                () =>
                    loads.Any(load => load.IsCompleted)
                    || (pairs.All(pair => pair.Progress >= increments) && index.Acknowledged >= indexed + increments),
                "increments of every client"
            );
            await FlushAsync(store);
            long expiry = await RenewAsync(store);

            await store.KillAsync();
            await Task.WhenAll(loads);
            await store.StartAsync();

            foreach (CounterPair pair in pairs)
            {
                Assert.True(pair.Progress >= increments, "The store closed a connection before it was killed.");
                await pair.CheckAsync(store);
            }

            await index.CheckAsync(store.Address, index.Acknowledged);
            Assert.Equal("*2\r\n$-1\r\n$1\r\nv\r\n", await store.AskAsync(Flushed, "MGET", "before", "after"));
            Assert.Equal(":1\r\n", await store.AskAsync(Flushed, "DBSIZE"));
            Assert.InRange(await ReadExpiryAsync(store), expiry, expiry + (RenewedLifeMilliseconds / 10));
        }

        await store.AssertNothingRefusedAsync();
    }

    private protected abstract IKillableStore CreateStore();

    private static async Task FlushAsync(IKillableStore store)
    {
        Assert.Equal("+OK\r\n", await store.AskAsync(Flushed, "SET", "before", "v"));
        Assert.Equal("+OK\r\n", await store.AskAsync(Flushed, "FLUSHDB"));
        Assert.Equal("+OK\r\n", await store.AskAsync(Flushed, "SET", "after", "v"));
    }

    /// <summary>The second renewal adds so little that an engine need not write it.</summary>
    /// <returns>The expiry that the store reports, in Unix milliseconds.</returns>
    private static async Task<long> RenewAsync(IKillableStore store)
    {
        Assert.Equal("+OK\r\n", await store.AskAsync(0, "SET", "session", "v", "EX", "3600"));
        Assert.Equal(":1\r\n", await store.AskAsync(0, "EXPIRE", "session", "7200"));
        Assert.Equal(":1\r\n", await store.AskAsync(0, "PEXPIRE", "session", $"{RenewedLifeMilliseconds}"));
        return await ReadExpiryAsync(store);
    }

    private static async Task<long> ReadExpiryAsync(IKillableStore store)
    {
        long expiry = long.Parse((await store.AskAsync(0, "PEXPIRETIME", "session")).AsSpan(1), CultureInfo.InvariantCulture);
        Assert.True(expiry > 0, "The session is missing, or has no expiry.");
        return expiry;
    }
}
