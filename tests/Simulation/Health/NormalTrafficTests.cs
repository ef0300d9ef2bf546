using System.Globalization;
using System.Text;
using Holdfast.Engines.Cassandra;
using Holdfast.Lab.Simulation;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Xunit;

namespace Holdfast.Simulation.Tests.Health;

/// <summary>What watches for lost sessions is quiet while none is lost.</summary>
public sealed class NormalTrafficTests(ITestOutputHelper output)
{
    private const double Rate = 50;
    private const int Keys = 200;

    private static int Minutes => TestRun.Count(10, whenLong: 20, whenSoak: 60);

    private int _requests;
    private int _failed;

    /// <summary>
    /// Users read, write and log out at random, in virtual time. They use two instances with clocks 2 ms apart, so one instance often changes
    /// a session that the other one wrote.
    /// </summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Normal_traffic_through_two_instances_has_no_confirmed_loss_and_no_stale_read()
    {
        using WatchedSite site = new(31, instances: 2);
        MeasuredMeters[] instances = [site.Sentinels(0), site.Sentinels(1)];
        Randomness random = site.Lab.Scheduler.Randomness.Fork("users");
        Arrive(site, random, site.Now + TimeSpan.FromMinutes(Minutes));
        site.Run(TimeSpan.FromMinutes(Minutes + 1));
        output.WriteLine($"{_requests} requests, {_failed} failed");
        Assert.All(instances, meters =>
        {
            IReadOnlyDictionary<string, double> metrics = meters.Read();
            Assert.Equal(0, metrics["holdfast_session_loss_confirmed"]);
            Assert.Equal(0, metrics["holdfast_session_sentinel_reads{result=missing}"]);
            Assert.True(metrics["holdfast_session_sentinel_reads{result=found}"] > 16 * Minutes);
        });
        Assert.Equal(0, _failed);
        Assert.True(_requests > Rate * 58 * Minutes);
    }

    private static SessionKey Key(int number) =>
        new(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"session:{number}")));

    private void Arrive(WatchedSite site, Randomness random, TimeSpan until)
    {
        TimeSpan pause = random.Exponential(TimeSpan.FromSeconds(1 / Rate));
        if (site.Now + pause < until)
        {
            site.Lab.Scheduler.After(pause, () =>
            {
                _ = OneAsync(random.Pick(site.Stores), Key(random.Next(Keys)), random.NextDouble());
                Arrive(site, random, until);
            });
        }
    }

    private async Task OneAsync(CassandraSessionStore store, SessionKey key, double draw)
    {
        _requests++;
        StoreStatus status;
        if (draw < 0.6)
        {
            ReadResult read = await store.GetAsync(key, CancellationToken.None);
            read.Value?.Dispose();
            status = read.Status == StoreStatus.NotFound ? StoreStatus.Ok : read.Status;
        }
        else
        {
            status = draw < 0.85
                ? (await store.SetAsync(key, new([1, 2, 3]), new SessionTtl(draw < 0.65 ? 120 : 86_400), CancellationToken.None)).Status
                : (await store.DeleteAsync(key, CancellationToken.None)).Status;
        }

        _failed += status == StoreStatus.Ok ? 0 : 1;
    }
}
