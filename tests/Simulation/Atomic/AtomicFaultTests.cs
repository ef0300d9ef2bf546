using System.Text;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>Two instances take locks and count while a node fails. No request fails, no lock has two owners, and nothing counts twice.</summary>
public sealed class AtomicFaultTests
{
    private const int Keys = 4;

    private readonly List<string> _doubts = [];

    public static TheoryData<string, string, int> Faults { get; } =
        new(
            from fault in new[]
            {
                "kill eqiad-2 for=15s",
                "pause eqiad-2 for=10s",
                "rejoin-blind eqiad-2 down=3s for=30s",
                "cut eqiad-2 for=15s",
                "cut-dc codfw-1 for=15s",
            }
            from round in Enumerable.Range(0, TestRun.Count(1, whenLong: 2, whenSoak: 8))
            select (fault.Split(' ')[0], fault[(fault.IndexOf(' ', StringComparison.Ordinal) + 1)..], TestRun.Seed + round)
        );

    [Theory]
    [MemberData(nameof(Faults))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_sick_node_hurts_nobody(string fault, string arguments, int seed)
    {
        using AtomicSite site = new((ulong)seed);
        IEntryStore[] instances = [site.Start("*").Entries!, site.Start("*").Entries!];
        site.Run(35); // the slow start is over
        var until = site.Lab.Scheduler.Now + TimeSpan.FromSeconds(fault == "rejoin-blind" ? 70 : 25);
        var (owners, counted) = (new int[Keys], new int[Keys]);

        List<Task> users = [.. from key in Enumerable.Range(0, Keys) from store in instances select VisitAsync(store, key)];
        site.Run(2);
        site.Lab.Fault(fault, arguments.Split(' ')[0], arguments.Split(' ')[1..]);
        site.Await(
                Task.WhenAll(users)
                    .ContinueWith(
                        all => all.Exception,
                        default,
                        TaskContinuationOptions.ExecuteSynchronously,
                        TaskScheduler.Default
                    )
            )
            ?.Handle(failure => throw new InvalidOperationException(site.Log, failure));

        Assert.All(Enumerable.Range(0, Keys), key =>
            Assert.Equal($"{counted[key]}", site.Await(instances[0].Text(Key($"count{key}"))))
        );
        Assert.All(counted, count => Assert.InRange(count, 20, int.MaxValue));

        // Paxos waits for a silent node unless the other two accept. So a write that competes can reach its deadline.
        // A killed node is silent too, until gossip convicts it. But the loss of its connections must leave no doubt.
        var doubtsMax = fault switch
        {
            "pause" or "cut" or "rejoin-blind" => 1,
            "kill" when _doubts.TrueForAll(doubt => doubt.Contains("AttemptTimeout", StringComparison.Ordinal)) => 1,
            _ => 0,
        };
        Assert.True(_doubts.Count <= doubtsMax, string.Join('\n', [.. _doubts, site.Log]));

        async Task VisitAsync(IEntryStore store, int key)
        {
            Random random = new(seed + key + (Array.IndexOf(instances, store) * Keys));
            while (site.Lab.Scheduler.Now < until)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(random.Next(200)), site.Lab.Time);
                if (await TryAsync(store, Put(Key($"lock{key}"), "mine") with { Condition = Condition.Absent }))
                {
                    Assert.Equal(1, ++owners[key]);
                    await Task.Delay(TimeSpan.FromMilliseconds(random.Next(30)), site.Lab.Time);
                    owners[key]--;
                    Assert.True(await TryAsync(store, new(ChangeKind.Delete, Key($"lock{key}"), Condition.Present)));
                }

                var basis = await store.Read(Key($"count{key}"));
                var count = basis is { } found ? int.Parse(Encoding.ASCII.GetString(found.Value.Copy()), provider: null) : 0;
                var next = Put(Key($"count{key}"), $"{count + 1}") with
                {
                    Condition = basis is null ? Condition.Absent : Condition.Unchanged,
                    Basis = basis ?? default,
                };
                if (await TryAsync(store, next))
                {
                    counted[key]++;
                }
            }
        }
    }

    /// <summary>Resolves a doubt, as a waiting Redis command does.</summary>
    private async Task<bool> TryAsync(IEntryStore store, Change change)
    {
        var result = await store.CommitAsync(new[] { change }, default);
        if (result.Resolve is { } resolve)
        {
            _doubts.Add($"{change.Kind} at {DateTimeOffset.FromUnixTimeMilliseconds(store.NowMs):O}: {result.Reason}");
            result = await resolve(default);
            Assert.Null(result.Resolve);
            return result.Status == StoreStatus.Ok;
        }

        Assert.Null(result.Reason);
        return result.Status == StoreStatus.Ok;
    }
}
