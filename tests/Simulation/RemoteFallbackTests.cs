using Holdfast.Simulation.Tests.Requests;
using Xunit;

namespace Holdfast.Simulation.Tests;

public sealed class RemoteFallbackTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Without_the_fallback_nothing_is_sent_to_the_other_data_centre()
    {
        using RequestSite site = new(set: options => options with { RemoteFallback = false });
        SteadyLoad load = new(site, 100);
        site.Lab.Fault("kill", "eqiad", "for=10s");
        site.Run(60);
        load.Stop();

        Assert.Equal(0, site.Transport.All.Count(asked => !site.Local.Contains(asked.Node)));
        Assert.True(load.Requests[^1].IsServed);
    }
}
