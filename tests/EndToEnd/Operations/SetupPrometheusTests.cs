using Holdfast.Setup;
using Xunit;

namespace Holdfast.Acceptance.Operations;

public sealed class SetupPrometheusTests
{
    [Theory]
    [InlineData]
    [InlineData("web1", "web2.example.org")]
    public async Task Prometheus_takes_the_configuration_that_setup_writes(params string[] webServers)
    {
        ForeignProgram.SkipUnlessInstalled(RuleTests.Promtool);
        using TemporaryFolder folder = new();
        SiteFiles.Write(new(["store1", "store2", "store3"], webServers), new(folder.Path), TimeProvider.System.GetUtcNow());

        var (isValid, printed) = await ForeignProgram.RunAsync(
            folder.Combine("prometheus"),
            RuleTests.Promtool,
            "check",
            "config",
            "prometheus.yml"
        );

        Assert.True(isValid, printed);
    }
}
