using Holdfast.Engines.Embedded.Expiry;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>A count of a database and the removal for a key event can both find an expired key. Only one of them may add it.</summary>
public sealed class ExpiryTallyTests
{
    /// <summary>Each order of a count's two steps, <c>(</c> and <c>)</c>, and of a removal's three: its begin, its delete and its end.</summary>
    public static MatrixTheoryData<string, bool, bool> Orders =>
        new(
            ["()bde", "(b)de", "(bd)e", "(bde)", "b()de", "b(d)e", "b(de)", "bd()e", "bd(e)", "bde()"],
            [true, false],
            [true, false]
        );

    [Theory]
    [MemberData(nameof(Orders))]
    public void An_expired_key_is_added_once_in_each_order_of_a_count_and_its_removal(
        string order,
        bool countWorks,
        bool deleteWorks
    )
    {
        const long RemovedKeyEndedAtMs = 20;
        List<long> stored = [10, RemovedKeyEndedAtMs, 30];
        ExpiryTally tally = new(startMs: 0);
        long found = 0;

        foreach (var step in order)
        {
            switch (step)
            {
                case '(':
                    BeginCount();
                    break;
                case ')':
                    tally.EndCount(countWorks ? found : null);
                    break;
                case 'b':
                    tally.BeginRemoval(database: 0, RemovedKeyEndedAtMs);
                    break;
                case 'd' when deleteWorks:
                    stored.Remove(RemovedKeyEndedAtMs);
                    break;
                case 'e':
                    tally.EndRemoval(database: 0, RemovedKeyEndedAtMs, deleteWorks);
                    break;
            }
        }

        BeginCount();
        tally.EndCount(found);

        Assert.Equal(3, tally.Total);

        void BeginCount()
        {
            var (snapshot, afterMs, untilMs) = tally.BeginCount(database: 0, nowMs: 100, stored.ToArray);
            found = snapshot.Count(endedAtMs => endedAtMs > afterMs && endedAtMs <= untilMs);
        }
    }

    [Fact]
    public void A_count_takes_no_key_from_the_removals_of_another_database()
    {
        ExpiryTally tally = new(startMs: 0);
        tally.BeginRemoval(database: 1, endedAtMs: 20);

        Assert.Equal(100, tally.BeginCount(database: 0, nowMs: 100, () => 0).UntilMs);
        tally.EndRemoval(database: 1, endedAtMs: 20, isRemoved: true);
        tally.EndCount(0);

        Assert.Equal(1, tally.Total);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_store_counts_each_key_once_while_counts_and_removals_run_together()
    {
        const int KeysPerRound = 5;
        using DataFolder folder = new();
        FakeTimeProvider time = new(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var embedded = folder.Open(time, options => options.Durability = Durability.Relaxed);
        IEntryStore store = embedded;
        var expired = store.Capabilities.ExpiredEntries!;
        expired.KeepExpired(true);

        // The lasting keys make a count take longer than a removal.
        await store.Commit([.. Enumerable.Range(0, 5_000).Select(number => Put(Key($"lasting{number}"), "v"))]);
        for (var round = 1; round <= TestRun.Count(20, 300); round++)
        {
            SessionKey[] keys = [.. Enumerable.Range(0, KeysPerRound).Select(number => Key($"{round}:{number}"))];
            await store.Commit([.. keys.Select(key => Put(key, "v", store.NowMs + 1_000))]);
            time.Advance(TimeSpan.FromSeconds(2));

            var counting = store.Count(0);
            var taken = await expired.TakeAsync(keys, CancellationToken.None);
            await counting;
            await store.Count(0);

            Assert.Equal(KeysPerRound, taken.Keys.Count);
            Assert.Equal(round * KeysPerRound, store.State.ExpiredKeys!());
        }
    }
}
