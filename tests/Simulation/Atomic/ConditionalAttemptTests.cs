using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Testing.Incidents.Judging;
using Xunit;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>Each attempt of a conditional statement disturbs the others, so there must be few.</summary>
public sealed class ConditionalAttemptTests
{
    [Theory]
    [InlineData(ConsistencyLevel.LocalSerial, 2, 4)]
    [InlineData(null, 5, int.MaxValue)]
    public void A_conditional_write_that_hangs_has_fewer_attempts_than_a_plain_one(ConsistencyLevel? serial, int least, int most)
    {
        using RequestSite site = new(statements: new Statements(serial: serial));
        var attempts = 0;
        site.Transport.Script = asked =>
        {
            var isWrite = asked.IsUsers && asked.Body.AsSpan().IndexOf(SampleValues.Value(1, 1)) >= 0;
            attempts += isWrite ? 1 : 0;
            return isWrite ? Reply.Silence : null;
        };

        var write = site.Write(key: 1, version: 1);
        site.AskMany(3000);

        Assert.Equal(CqlOutcome.DeadlineExceeded, site.Await(write).Result.Outcome);
        Assert.InRange(attempts, least, most);
    }
}
