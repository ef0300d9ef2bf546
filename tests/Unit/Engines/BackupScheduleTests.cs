using System.Globalization;
using Holdfast.Engines.Embedded;
using Xunit;

namespace Holdfast.Tests.Engines;

public sealed class BackupScheduleTests
{
    private static readonly DateTimeOffset s_now = DateTimeOffset.UnixEpoch.AddYears(56);

    [Theory]
    [InlineData("02:30 UTC", 24, "03-01 01:00", "03-01 02:30")]
    [InlineData("02:30 UTC", 24, "03-01 02:30", "03-02 02:30")]
    [InlineData("02:30 UTC", 24, "03-01 17:00", "03-02 02:30")] // a late or a requested backup shifts nothing
    [InlineData("2:30 UTC", 6, "03-01 09:00", "03-01 14:30")]
    [InlineData("02:30 UTC", 168, "03-01 02:31", "03-08 02:30")]
    [InlineData("02:30 Europe/Berlin", 24, "03-28 01:30", "03-29 01:30")] // the clocks skip it
    [InlineData("02:30 Europe/Berlin", 24, "03-29 01:30", "03-30 00:30")]
    [InlineData("02:30 Europe/Berlin", 24, "10-24 00:30", "10-25 01:30")] // the clocks repeat it
    [InlineData("02:30 Europe/Berlin", 24, "10-25 01:30", "10-26 01:30")]
    [InlineData("00:10 Pacific/Kiritimati", 24, "03-01 10:10", "03-02 10:10")]
    public void With_a_time_of_day_the_backups_keep_to_it(string at, int hours, string newest, string next)
    {
        BackupSchedule schedule = new(TimeSpan.FromHours(hours), Keep: 1, TimeOfDay.Parse(at));

        Assert.Equal(Utc(next) - Utc(newest), schedule.Wait(Utc(newest), null, Utc(newest)));
        Assert.Equal(TimeSpan.Zero, schedule.Wait(Utc(newest), null, Utc(next).AddHours(1)));

        static DateTimeOffset Utc(string text) => DateTimeOffset.Parse($"2026-{text}Z", CultureInfo.InvariantCulture);
    }

    /// <summary>All times are minutes from now.</summary>
    [Theory]
    [InlineData(60, null, null, 0)] // the first one
    [InlineData(60, -45, null, 15)]
    [InlineData(60, -60, -59, 0)]
    [InlineData(60, -6_000, null, 0)] // after a long stop
    [InlineData(60, -70, -1, 9)] // after a failure
    [InlineData(60, -70, -10, 0)]
    [InlineData(4, -30, 0, 2)] // a backup that took longer than the interval
    [InlineData(60, 1, null, 61)] // the clock was corrected a little
    [InlineData(60, 6_000, 6_000, 0)] // the clock was far ahead
    public void The_next_backup_follows_the_newest_one_and_a_pause(int interval, int? newest, int? lastAttempt, int wait)
    {
        BackupSchedule schedule = new(TimeSpan.FromMinutes(interval), Keep: 1);

        Assert.Equal(TimeSpan.FromMinutes(wait), schedule.Wait(At(newest), At(lastAttempt), s_now));
    }

    [Theory]
    [InlineData(3, new[] { -1, 0 }, new int[0])]
    [InlineData(2, new[] { -1, 0, -3, -2 }, new[] { -3, -2 })]
    [InlineData(1, new[] { 0, 500 }, new[] { 500 })]
    [InlineData(3, new[] { -1, 0, 500, 600 }, new[] { 500 })]
    public void The_oldest_go_and_the_new_one_always_stays(int keep, int[] complete, int[] surplus)
    {
        BackupSchedule schedule = new(TimeSpan.FromHours(1), keep);

        Assert.Equal(Times(surplus), schedule.Surplus(Times(complete), s_now));
    }

    [Fact]
    public void A_backup_of_the_future_is_not_the_newest()
    {
        Assert.Equal(At(-5), BackupSchedule.Newest(Times([-9, 500, -5]), s_now));
        Assert.Null(BackupSchedule.Newest(Times([500]), s_now));
    }

    private static DateTimeOffset? At(int? minutes) => minutes is null ? null : s_now.AddMinutes(minutes.Value);

    private static DateTimeOffset[] Times(int[] minutes) => [.. minutes.Select(one => s_now.AddMinutes(one))];
}
