using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Health;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class StatusFindingsTests
{
    private static readonly StatusFindings s_none = new(null, [], CanaryReport.None);
    private static readonly CanaryFailure s_delete = new("a", "delete", "refused");
    private static readonly StatusView s_healthy = new(
        StatusHealth.Healthy,
        "All is well.",
        true,
        new InstanceView("http://127.0.0.1/", "1", DateTimeOffset.UnixEpoch, true, null)
    );

    [Fact]
    public void Failing_writes_are_degraded_and_say_that_reads_work()
    {
        var status = (s_none with { WriteProblem = "OutOfSpace: full" }).AddTo(s_healthy);

        Assert.Equal(
            (StatusHealth.Degraded, "Sessions can be read, but writes fail: OutOfSpace: full."),
            (status.Health, status.Summary)
        );
    }

    [Fact]
    public void An_outage_keeps_its_summary()
    {
        var status = (s_none with { WriteProblem = "full" }).AddTo(
            s_healthy with
            {
                Health = StatusHealth.Unavailable,
                Summary = "None.",
            }
        );

        Assert.Equal((StatusHealth.Unavailable, "None."), (status.Health, status.Summary));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void A_failing_canary_is_a_warning_and_degraded_if_no_other_works(int coordinators, bool isHealthy)
    {
        var status = (s_none with { Canaries = new(coordinators, [s_delete]) }).AddTo(s_healthy);

        Assert.Equal(["The canary through a fails at its step 'delete': refused"], status.Warnings);
        Assert.Equal(isHealthy ? StatusHealth.Healthy : StatusHealth.Degraded, status.Health);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_warning_is_degraded_only_if_it_loses_writes_now(bool losesWrites)
    {
        var status = (s_none with { Warnings = [new("Clock: wrong", losesWrites)] }).AddTo(s_healthy);

        Assert.Equal(["Clock: wrong"], status.Warnings);
        Assert.Equal(losesWrites ? StatusHealth.Degraded : StatusHealth.Healthy, status.Health);
    }
}
