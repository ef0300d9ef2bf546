using Holdfast.Engines.Postgres.Vacuum;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class VacuumHorizonTests
{
    [Theory]
    [InlineData(30, false)]
    [InlineData(90, true)]
    public void Transactions_that_overlap_are_named_only_if_each_lasts_a_minute(int seconds, bool isNamed)
    {
        VacuumHorizon horizon = new();
        for (int now = 0; now < 600; now += 5)
        {
            VacuumAnswer answer = new(1000 + now, 1000 + now - seconds, new("a report", "End it"));

            Assert.Equal(isNamed && now >= 60, horizon.Note(answer, TimeSpan.FromSeconds(now)) is not null);
        }
    }
}
