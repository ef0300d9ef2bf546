using Holdfast.Engines.Postgres.Requests;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class GathererTests
{
    [Fact]
    public async Task The_requests_of_one_round_share_a_statement()
    {
        TaskCompletionSource round = new();
        CountingSender sender = new();
        Gatherer<OneKey, int> gatherer = new([sender], completesInline: true, TimeProvider.System, () => new(round.Task));
        OneKey[] requests = [new(), new(), new()];

        Assert.All(requests, request => Assert.True(gatherer.TryAdd(request)));
        round.SetResult();

        var batchSizes = await Task.WhenAll(requests.Select(request => request.Task)).WithinLimitAsync();
        Assert.Equal([3, 3, 3], batchSizes);
        await gatherer.CloseAsync();
    }

    [Fact]
    public async Task A_round_that_does_not_end_leaves_its_requests_to_another_connection()
    {
        TaskCompletionSource round = new();
        CountingSender[] senders = [new(), new()];
        Gatherer<OneKey, int> gatherer = new(senders, completesInline: true, TimeProvider.System, () => new(round.Task));
        OneKey request = new();

        Assert.True(gatherer.TryAdd(request));

        Assert.Equal(1, await request.Task.WithinLimitAsync());
        round.SetResult();
        await gatherer.CloseAsync();
    }

    [Fact]
    public async Task A_bug_fails_only_its_batch()
    {
        Gatherer<OneKey, int> gatherer = new([new CountingSender { Bugs = 1 }], completesInline: true, TimeProvider.System);
        (OneKey first, OneKey second) = (new(), new());

        Assert.True(gatherer.TryAdd(first) && gatherer.TryAdd(second));

        await Assert.ThrowsAsync<InvalidOperationException>(() => first.Task.WithinLimitAsync());
        Assert.Equal(1, await second.Task.WithinLimitAsync());
        await gatherer.CloseAsync();
        Assert.False(gatherer.TryAdd(new()));
    }

    private sealed class OneKey() : PostgresRequest<int>(default, keys: 1, bytes: 0);

    /// <summary>Answers each request with the size of its batch.</summary>
    private sealed class CountingSender : ISender<OneKey>
    {
        public int Bugs { get; set; }

        public Task SendAsync(List<OneKey> batch)
        {
            if (Bugs-- > 0)
            {
                throw new InvalidOperationException();
            }

            batch.ForEach(request => request.SetResult(batch.Count));
            return Task.CompletedTask;
        }
    }
}
