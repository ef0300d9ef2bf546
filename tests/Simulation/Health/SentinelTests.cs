using Holdfast.Tests.Health;
using Xunit;

namespace Holdfast.Simulation.Tests.Health;

public sealed class SentinelTests(ITestOutputHelper output)
{
    private const string Lost = "holdfast_session_loss_confirmed";
    private const string Found = "holdfast_session_sentinel_reads{result=found}";

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void When_every_replica_loses_power_before_its_log_is_on_disk_the_loss_is_confirmed()
    {
        using WatchedSite site = new(11);
        MeasuredMeters losses = site.Sentinels(0);
        site.Run(TimeSpan.FromSeconds(64)); // written a few seconds ago, the last one
        site.Lab.Fault("power-loss", "all", "for=10s");
        site.Run(TimeSpan.FromSeconds(180));
        Tell(site, losses);

        double confirmed = losses.Read()[Lost];
        Assert.InRange(confirmed, 1, 6);
        Assert.Equal(confirmed, site.Log.Count(line => line.Contains("Error Sessions are being lost", StringComparison.Ordinal)));

        // What was written since is there.
        site.Run(TimeSpan.FromMinutes(15));
        Assert.Equal(confirmed, losses.Read()[Lost]);
    }

    [Fact]
    public void What_one_data_centre_has_lost_is_a_loss_though_the_other_still_has_it()
    {
        using WatchedSite site = new(12);
        MeasuredMeters losses = site.Sentinels(0);
        site.Run(TimeSpan.FromSeconds(64));
        site.Lab.Fault("power-loss", "eqiad", "for=10s");
        site.Run(TimeSpan.FromSeconds(180));
        Tell(site, losses);

        Assert.InRange(losses.Read()[Lost], 1, 6);
    }

    [Theory]
    [InlineData("power-loss", "eqiad-1", "for=60s")]
    [InlineData("cut", "eqiad-1", "for=60s")]
    [InlineData("kill", "eqiad", "for=30s")]
    [InlineData("reimage", "eqiad-2", "down=20s")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_fault_that_loses_nothing_is_no_loss(string fault, string nodes, string how)
    {
        using WatchedSite site = new(13);
        MeasuredMeters losses = site.Sentinels(0);
        site.Run(TimeSpan.FromSeconds(64));
        site.Lab.Fault(fault, nodes, how);
        site.Run(TimeSpan.FromMinutes(6));
        Tell(site, losses);

        Assert.Equal(0, losses.Read()[Lost]);
        Assert.True(losses.Read()[Found] > 50);
    }

    private void Tell(WatchedSite site, MeasuredMeters losses)
    {
        foreach ((string series, double value) in losses.Read())
        {
            output.WriteLine($"{series} {value}");
        }

        foreach (string line in site.Log.Where(line => line.Contains("entinel", StringComparison.Ordinal)))
        {
            output.WriteLine(line);
        }
    }
}
