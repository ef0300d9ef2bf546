using Holdfast.Acceptance.Load;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Proxying;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>Clients race on registers, counters, transfers, pipelines, renewals, logouts and paged collections while instances are killed. Their history must be possible.</summary>
/// <remarks>The seed decides the requests of each client and the kills. The machine decides how they interleave.</remarks>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HistoryTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int Clients = 16;

    private static int Kills => TestRun.IsSoak ? 8 : 4;

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task The_history_holds_on_the_embedded_store(bool hasProxy, bool hasTinyPages)
    {
        await using var instance = KillableHoldfast.OnEmbeddedStore(PagesOf(hasTinyPages));
        await RaceAsync(hasProxy, hasTinyPages, instance);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task The_history_holds_through_two_instances_on_PostgreSQL(bool hasProxy, bool hasTinyPages)
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await using KillableHoldfast one = new(
            (_, port) =>
                HoldfastProcess.StartOnPostgresAsync(url, port, HoldfastProcess.LongPostgresTimeout, PagesOf(hasTinyPages))
        );
        await using KillableHoldfast other = new(
            (_, port) =>
                HoldfastProcess.StartOnPostgresAsync(url, port, HoldfastProcess.LongPostgresTimeout, PagesOf(hasTinyPages))
        );
        await RaceAsync(hasProxy, hasTinyPages, one, other);
    }

    [Theory]
    [InlineData(5, 6, 1, true)] // an old value after a newer write
    [InlineData(5, 6, 3, true)] // a value that nobody wrote
    [InlineData(-2, -1, 1, true)] // a value from the future
    [InlineData(5, 6, 2, false)]
    [InlineData(3, 6, 1, false)] // beside the newer write
    public void The_check_of_a_register_finds_impossible_reads(long began, long ended, long value, bool isImpossible) =>
        Assert.Equal(isImpossible, Register.FindViolation([new(0, 1, 1), new(2, 4, 2)], [new(began, ended, value)]) is not null);

    [Theory]
    [InlineData(8, 0, true)]
    [InlineData(8, 1, false)]
    [InlineData(2, 1, true)] // the first attempt shows after the reply to the repeat
    public void The_check_of_a_register_lets_a_repeated_write_show_twice_only_before_its_reply(
        long replied,
        long repeats,
        bool isImpossible
    )
    {
        Request[] writes = [new(0, replied, 1), new(3, 4, 2)];
        Request[] reads = [new(1, 2, 1), new(5, 6, 2), new(9, 10, 1)];

        Assert.Equal(isImpossible, Register.FindViolation(writes, reads, repeats) is not null);
    }

    private static (string, string) PagesOf(bool areTiny) =>
        areTiny ? TinyPages.Setting : TinyPages.Of(PageLimits.Default.LeafBytes);

    /// <param name="hasProxy">True for two proxies. Instances then also freeze.</param>
    private static async Task RaceAsync(bool hasProxy, bool hasTinyPages, params KillableHoldfast[] instances)
    {
        TestContext.Current.TestOutputHelper!.WriteLine(TestRun.Replay);
        Random random = new(TestRun.Seed);
        Uri[] addresses = [.. instances.Select(instance => instance.Address)];
        await Task.WhenAll(instances.Select(instance => instance.StartAsync()));
        await Task.WhenAll(hasTinyPages ? addresses.Select(TinyPages.WaitUntilUsedAsync) : []);
        await using var proxy = hasProxy ? await ProxyProcess.StartAsync(addresses, Redis.Waits.Longest) : null;
        await using var otherProxy = hasProxy ? await ProxyProcess.StartAsync(addresses, Redis.Waits.Longest) : null;
        ProxyProcess[] proxies = hasProxy ? [proxy!, otherProxy!] : [];
        addresses = hasProxy ? [.. proxies.Select(one => one.Redis)] : addresses;
        IWorkload[] workloads =
        [
            new Register("first", CountRepeatsAsync),
            new Register("second", CountRepeatsAsync),
            new Counter(),
            new Transfers(),
            new OrderedPipelines(),
            new Renewals(),
            new SlidingIndex("index"),
            new Logouts(addresses, hasProxy),
        ];
        await using HistoryClient checker = new(addresses, new Random(random.Next()), hasProxy);
        foreach (var workload in workloads)
        {
            await workload.BeginAsync(checker);
        }

        using CancellationTokenSource done = new();
        var steps = 0;
        Task[] clients = [.. Enumerable.Range(0, Clients).Select(_ => StepAsync(new Random(random.Next())))];
        for (var round = 0; round <= Kills && !Array.Exists(clients, client => client.IsCompleted); round++)
        {
            var victim = instances[random.Next(instances.Length)];
            if (hasProxy && instances.Length > 1 && round % 2 == 1)
            {
                victim.Freeze();
                await WaitForStepsAsync();
                victim.Wake();
            }
            else if (round > 0)
            {
                await victim.KillAsync();
                await victim.StartAsync();
            }

            await WaitForStepsAsync();
            await Task.WhenAll(proxies.Select(one => one.UntilAllServeAsync()));
        }

        await done.CancelAsync();
        await Task.WhenAll(clients);
        foreach (var workload in workloads)
        {
            await workload.CheckAsync(checker);
        }

        Task WaitForStepsAsync()
        {
            var goal = Volatile.Read(ref steps) + random.Next(500, 2000);
            return Eventually.TrueAsync(
                () => Volatile.Read(ref steps) >= goal || Array.Exists(clients, client => client.IsCompleted),
                "more steps"
            );
        }

        async Task<long> CountRepeatsAsync() =>
            (await Task.WhenAll(proxies.Select(one => one.ReadStatusAsync()))).Sum(status => status.Counts.Repeated);

        async Task StepAsync(Random own)
        {
            while (!done.IsCancellationRequested)
            {
                // A new connection now and then, or all clients would end up on the instance that was not killed.
                await using HistoryClient client = new(addresses, own, hasProxy);
                for (var step = 0; step < 20; step++)
                {
                    await workloads[own.Next(workloads.Length)].StepAsync(client);
                    Interlocked.Increment(ref steps);
                }
            }
        }
    }
}
