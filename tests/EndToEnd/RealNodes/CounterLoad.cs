using System.Collections.Concurrent;
using System.Globalization;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>A client of each instance increments one counter. Each acknowledged increment counts once, and a failed one at most once.</summary>
internal sealed class CounterLoad(IReadOnlyList<Uri> instances) : ILoad
{
    private int _runs;

    public string Name => "Holdfast, counter";

    public bool IsAtomic => true;

    public async Task<Tally> RunAsync(CancellationToken stop)
    {
        Tally tally = new();
        string key = $"{RealSite.AtomicPrefix}counter-{++_runs}";
        ConcurrentQueue<long> given = new();
        await Task.WhenAll(instances.Select(instance => IncrementAsync(instance, key, given, tally, stop)));
        foreach (IGrouping<long, long> number in given.GroupBy(number => number).Where(number => number.Count() > 1))
        {
            tally.Stale.Enqueue($"{number.Count()} increments returned {number.Key}");
        }

        int sent = tally.Milliseconds.Count;
        await using CountedRedis redis = await CountedRedis.ConnectAsync(instances[0], tally);
        if (await redis.AskAsync("INCRBY", key, "0") is not { } reply)
        {
            tally.Wrong.Enqueue("the counter could not be read after the scene");
        }
        else if (Number(reply) > sent)
        {
            tally.Wrong.Enqueue($"the counter is {Number(reply)} after {sent} increments");
        }
        else if (Number(reply) < given.Count)
        {
            tally.Stale.Enqueue($"the counter is {Number(reply)} after {given.Count} acknowledged increments");
        }

        return tally;
    }

    private static long Number(string reply) => long.Parse(reply.AsSpan(1), CultureInfo.InvariantCulture);

    private static async Task IncrementAsync(
        Uri instance,
        string key,
        ConcurrentQueue<long> given,
        Tally tally,
        CancellationToken stop
    )
    {
        await using CountedRedis redis = await CountedRedis.ConnectAsync(instance, tally);
        Random random = new(TestRun.Seed + instance.Port);
        while (!stop.IsCancellationRequested)
        {
            if (await redis.AskAsync("INCR", key) is { } reply)
            {
                given.Enqueue(Number(reply));
            }

            await RunClock.WaitAsync(random.NextDouble() * 0.6);
        }
    }
}
