using Holdfast.Operations;
using Holdfast.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Operations;

public sealed class KeyspaceCountsTests
{
    [Theory]
    [InlineData(10, 1, 0)]
    [InlineData(5000, 1, 1000)]
    [InlineData(10, 50, 5000)]
    [InlineData(100_000, 2000, 60_000)]
    public async Task A_count_is_reused_according_to_its_cost(int keys, int tookMs, int reusedMs)
    {
        FakeTimeProvider time = new();
        Listing listing = new(() =>
        {
            time.Advance(TimeSpan.FromMilliseconds(tookMs));
            return Task.FromResult(new KeyCount(WriteResult.Ok, keys));
        });
        KeyspaceCounts counts = new(listing, time);
        await counts.ReadAsync(0);
        if (reusedMs > 0)
        {
            time.Advance(TimeSpan.FromMilliseconds(reusedMs - 1));
            Assert.Equal((keys, 1), ((await counts.ReadAsync(0)).Counts[0].Count.Keys, listing.Calls));
            time.Advance(TimeSpan.FromMilliseconds(1));
        }

        await counts.ReadAsync(0);

        Assert.Equal(2, listing.Calls);
    }

    [Theory]
    [InlineData(KeyCount.ExactUpTo, new[] { 1, 2, 3, 4 })]
    [InlineData(KeyCount.ExactUpTo + 1, new[] { 1, 1, 2, 3 })]
    public async Task DBSIZE_reuses_only_an_estimate_and_not_after_a_flush_or_for_long(int keys, int[] calls)
    {
        FakeTimeProvider time = new();
        Listing listing = new(() => Task.FromResult(new KeyCount(WriteResult.Ok, keys)));
        KeyspaceCounts counts = new(listing, time);
        Action[] steps = [() => { }, () => { }, counts.Forget, () => time.Advance(TimeSpan.FromMinutes(1))];

        foreach (var (step, expected) in steps.Zip(calls))
        {
            step();
            Assert.Equal((keys, expected), ((await counts.CountOrEstimateAsync(0, CancellationToken.None)).Keys, listing.Calls));
        }
    }

    [Fact]
    public async Task Callers_of_DBSIZE_that_come_during_a_count_share_the_next_one()
    {
        TaskCompletionSource<KeyCount> first = new();
        var answer = first.Task;
        Listing listing = new(() => answer);
        KeyspaceCounts counts = new(listing, new FakeTimeProvider());
        var early = counts.CountOrEstimateAsync(0, CancellationToken.None);
        answer = Task.FromResult(new KeyCount(WriteResult.Ok, 2));
        var late = Task.WhenAll(
            Enumerable.Range(0, 20).Select(_ => counts.CountOrEstimateAsync(0, CancellationToken.None).AsTask())
        );

        first.SetResult(new KeyCount(WriteResult.Ok, 1));

        Assert.Equal(1, (await early).Keys);
        Assert.All(await late, count => Assert.Equal(2, count.Keys));
        Assert.Equal(2, listing.Calls);
    }

    [Fact]
    public async Task Callers_share_a_running_count_and_a_failed_one_is_not_reused()
    {
        TaskCompletionSource<KeyCount> running = new();
        Listing listing = new(() => running.Task);
        KeyspaceCounts counts = new(listing, new FakeTimeProvider());
        var both = Task.WhenAll(counts.ReadAsync(0), counts.ReadAsync(0));
        running.SetResult(new KeyCount(WriteResult.Unavailable("away"), 5000));
        await both;
        Assert.Equal(1, listing.Calls);

        await counts.ReadAsync(0);

        Assert.Equal(2, listing.Calls);
    }

    private sealed class Listing(Func<Task<KeyCount>> answer) : IKeyListing
    {
        public int Calls { get; private set; }

        public bool CanList => false;

        public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken)
        {
            Calls++;
            return new(answer());
        }

        public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
