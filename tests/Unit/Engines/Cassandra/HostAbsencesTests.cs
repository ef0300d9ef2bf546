using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

public sealed class HostAbsencesTests
{
    private readonly HostAbsences _absences = new();

    [Fact]
    public void A_long_absence_is_reported_while_it_lasts_and_for_a_day_after_it()
    {
        Assert.Empty(Observe(hour: 0, isAway: true));
        Assert.Empty(Observe(hour: 3, isAway: true));
        Assert.Equal([new Absence("a", TimeSpan.FromHours(4), IsOver: false)], Observe(hour: 4, isAway: true));
        Assert.Equal([new Absence("a", TimeSpan.FromHours(4), IsOver: true)], Observe(hour: 27, isAway: false));
        Assert.Empty(Observe(hour: 28, isAway: false));
    }

    [Fact]
    public void Short_absences_do_not_add_up()
    {
        Observe(hour: 0, isAway: true);
        Observe(hour: 2, isAway: false);
        Observe(hour: 3, isAway: true);

        Assert.Empty(Observe(hour: 5, isAway: true));
    }

    [Theory]
    [InlineData(24, 864_000, 24)]
    [InlineData(24, 3_600, 1)]
    [InlineData(null, null, 3)]
    public void The_limit_is_the_hint_window_or_a_shorter_grace(int? windowHours, int? graceSeconds, int hours) =>
        Assert.Equal(TimeSpan.FromHours(hours), HostAbsences.Limit(TimeSpan.FromHours(1) * windowHours, graceSeconds));

    private List<Absence> Observe(int hour, bool isAway) =>
        _absences.Observe([new HostPresence("id", "a", isAway)], TimeSpan.FromHours(3), TimeSpan.FromHours(hour));
}
