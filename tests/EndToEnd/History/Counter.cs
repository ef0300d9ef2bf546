using System.Collections.Concurrent;
using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>A counter, and a large set that gets a member with each increment. Nothing is lost, and nothing is applied twice.</summary>
internal sealed class Counter : IWorkload
{
    private const int Ballast = 100_000;

    private readonly ConcurrentBag<Request> _increments = [];

    public Task BeginAsync(HistoryClient client) => client.AskAsync($"SADD members {new string('x', Ballast)}");

    public async Task StepAsync(HistoryClient client)
    {
        var began = Request.Now();
        var replies = await client.TryAsync("INCR counter", $"SADD members {began}");
        _increments.Add(
            replies is null ? new(began, Request.Never, 0) : new(began, Request.Now(), HistoryClient.NumberIn(replies[0]))
        );
        Assert.Equal(":1", replies?[1] ?? ":1");
    }

    public async Task CheckAsync(HistoryClient client)
    {
        var answered = _increments
            .Where(increment => increment.Ended != Request.Never)
            .OrderBy(increment => increment.Value)
            .ToList();
        Assert.Distinct(answered.Select(increment => increment.Value));
        long lastBeginning = 0;
        foreach (var increment in answered)
        {
            Assert.True(increment.Ended > lastBeginning, $"{increment} had ended before a smaller number was asked for");
            lastBeginning = Math.Max(lastBeginning, increment.Began);
        }

        var replies = await client.AskAsync(
            "SCARD members",
            "GET counter",
            $"SMISMEMBER members {string.Join(' ', answered.Select(one => one.Began))}"
        );
        var (members, counted) = (HistoryClient.NumberIn(replies[0]) - 1, HistoryClient.NumberIn(replies[1]));
        Assert.InRange(counted, answered[^1].Value, _increments.Count);
        Assert.InRange(members, answered.Count, counted); // each member follows its increment
        Assert.DoesNotContain(":0", replies[2], StringComparison.Ordinal);
    }
}
