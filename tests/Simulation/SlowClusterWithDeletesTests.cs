using System.Buffers;
using Holdfast.Engines.Cassandra;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Storage;
using Holdfast.Testing.Incidents.Judging;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>A delete has up to three steps with short deadlines. A slow cluster must not get each of them once for every coordinator.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SlowClusterWithDeletesTests(ITestOutputHelper output)
{
    private const int Rate = 300;
    private const int Seconds = 15;

    [Theory]
    [InlineData("slow", "floor=150ms", "tail=80ms")]
    [InlineData("busy", "rate=100")]
    [InlineData("busy", "rate=85")]
    [InlineData("busy", "rate=71")] // as 700 requests a second to a capacity of 500
    [InlineData("busy", "rate=50")]
    public void Protection_serves_as_many_requests_with_few_more_attempts_and_keeps_its_connections(string fault, params string[] arguments)
    {
        var without = Run(protection: false, fault, arguments);
        var with = Run(protection: true, fault, arguments);
        output.WriteLine($"served, extra attempts, closed connections: {with}; without protection: {without}");

        Assert.InRange(with.Served, without.Served, int.MaxValue);
        Assert.InRange(with.Extra, 0, Rate * Seconds / 20);
        Assert.Equal(0, with.Closed);
    }

    [Fact]
    public void After_a_pause_of_all_nodes_a_delete_has_all_its_steps_again()
    {
        using RequestSite site = new(set: options => options with { RemoteFallback = false }, store: new CassandraStoreOptions());
        SessionKey key = new(SampleValues.Key(1));
        site.Lab.Fault("pause", "all", "for=1800ms");
        site.Await(Task.WhenAll(Enumerable.Range(0, 190).Select(_ => site.Store!.GetAsync(key, CancellationToken.None).AsTask())));
        site.Run(0.05);
        Assert.True(site.Cluster.Core.Pool.IsSlow);

        Assert.Equal(WriteResult.Ok, site.Await(site.Store!.DeleteAsync(key, CancellationToken.None).AsTask()).Result);
        Assert.Equal(0, site.Store!.DeletesLocalOnly);
    }

    private static (int Served, long Extra, int Closed) Run(bool protection, string fault, string[] arguments)
    {
        using RequestSite site = new(set: options => protection ? options : options.Unprotected, store: new CassandraStoreOptions());
        int served = 0;
        Offer(seconds: 5);
        (long extra, served) = (Extra(), 0);
        site.Lab.Fault(fault, "all", [.. arguments, $"for={Seconds}s"]);
        Offer(Seconds);
        site.Run(5);
        return (served, Extra() - extra, site.Log.Count(line => line.Contains("has no connection", StringComparison.Ordinal)));

        long Extra() => site.Cluster.Core.Telemetry.Retries + site.Cluster.Core.Telemetry.SpeculativeAttempts;

        void Offer(int seconds)
        {
            for (int number = 0; number < Rate * seconds; number++)
            {
                _ = SendAsync(number);
                site.Run(1.0 / Rate);
            }
        }

        async Task SendAsync(int number)
        {
            SessionKey key = new(SampleValues.Key(number));
            StoreStatus status = (number % 20) switch
            {
                0 => (await site.Store!.DeleteAsync(key, CancellationToken.None)).Status,
                <= 5 => (await site.Store!.SetAsync(key, new ReadOnlySequence<byte>([1]), new SessionTtl(60), CancellationToken.None)).Status,
                _ => (await site.Store!.GetAsync(key, CancellationToken.None)).Status,
            };
            served += status is StoreStatus.Ok or StoreStatus.NotFound ? 1 : 0;
        }
    }
}
