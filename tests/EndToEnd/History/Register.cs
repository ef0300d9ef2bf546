using System.Collections.Concurrent;
using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>One key that all clients write, each time with a new value. Its history must be linearizable.</summary>
/// <param name="countRepeats">The number of writes that a proxy has repeated. Each may have taken effect twice, before its reply.</param>
internal sealed class Register(string key, Func<Task<long>> countRepeats) : IWorkload
{
    private readonly ConcurrentBag<Request> _writes = [];
    private readonly ConcurrentBag<Request> _reads = [];

    /// <summary>The test of Gibbons and Korach (1997) for writes with different values. Returns null for a linearizable history.</summary>
    /// <param name="repeats">For so many writes, the reads that began before their reply need no place in the order.</param>
    public static string? FindViolation(IEnumerable<Request> writes, IEnumerable<Request> reads, long repeats = 0)
    {
        var written = writes.ToDictionary(write => write.Value);
        if (
            reads.Where(read => !written.TryGetValue(read.Value, out var write) || read.Ended < write.Began).ToList()
            is [var early, ..]
        )
        {
            return $"{early} has a value that was not written yet";
        }

        var placed = reads.ToList();
        for (; FindOverlap(written.Values, placed) is var (held, other); repeats--)
        {
            // One of the two must be a repeated write.
            if (
                repeats == 0
                || placed.RemoveAll(read => (read.Value == held || read.Value == other) && read.Began < written[read.Value].Ended)
                    == 0
            )
            {
                return $"the value {held} was seen before and after {other}";
            }
        }

        return null;
    }

    public async Task BeginAsync(HistoryClient client)
    {
        var began = Request.Now();
        await client.AskAsync($"SET {key} {began}");
        _writes.Add(new(began, Request.Now(), began));
    }

    public async Task StepAsync(HistoryClient client)
    {
        var began = Request.Now();
        if (client.Random.Next(3) == 0)
        {
            _writes.Add(
                new(began, await client.TryAsync($"SET {key} {began} EX 36000") is null ? Request.Never : Request.Now(), began)
            );
        }
        else if (await client.TryAsync(client.Random.Next(2) == 0 ? $"GET {key}" : $"GETEX {key} EX 36000") is [var reply])
        {
            _reads.Add(new(began, Request.Now(), HistoryClient.NumberIn(reply)));
        }
    }

    public async Task CheckAsync(HistoryClient client)
    {
        var began = Request.Now();
        var last = HistoryClient.NumberIn((await client.AskAsync($"GET {key}"))[0]);
        Assert.Null(FindViolation(_writes, [.. _reads, new(began, Request.Now(), last)], await countRepeats()));
    }

    /// <summary>A value is current from the first end to the last beginning among its requests, or else at some time between the two.</summary>
    private static (long Held, long Other)? FindOverlap(IEnumerable<Request> writes, List<Request> reads)
    {
        var readsOf = reads.ToLookup(read => read.Value);
        var zones = (
            from write in writes
            let requests = readsOf[write.Value].Append(write)
            select (
                write.Value,
                FirstEnd: requests.Min(request => request.Ended),
                LastBeginning: requests.Max(request => request.Began)
            )
        ).ToList();
        return (
            from held in zones
            where held.FirstEnd < held.LastBeginning
            from other in zones
            where other.Value != held.Value && other.FirstEnd < held.LastBeginning && held.FirstEnd < other.LastBeginning
            select ((long, long)?)(held.Value, other.Value)
        ).FirstOrDefault();
    }
}
