using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>When values are refused, in virtual time.</summary>
public sealed class DiskSpaceMonitorTests
{
    private const long Bound = 16_000;

    private readonly DiskSpaceMonitor _guard = new(Bound);
    private TimeSpan _now = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(Bound, false)]
    [InlineData(Bound - 1, true)]
    [InlineData(0L, true)]
    [InlineData(long.MaxValue, false)]
    public void New_keys_are_refused_below_the_bound(long freeBytes, bool refused)
    {
        Assert.Equal(refused, Update(freeBytes));
        Assert.Equal(refused, _guard.IsShort);
    }

    [Fact]
    public void Existing_keys_may_use_half_of_the_rest()
    {
        (long Free, Shortage Expected)[] steps =
        [
            (Bound * 7 / 8, Shortage.NewKeys),
            (Bound * 3 / 4, Shortage.ShortLivedKeys),
            (Bound / 2, Shortage.Growth),
            ((Bound / 2) - 1, Shortage.AllValues),
            (Bound / 2, Shortage.AllValues),
            ((Bound / 2) + (Bound / 16), Shortage.Growth),
        ];

        Assert.All(steps, step =>
        {
            Update(step.Free);
            Assert.Equal(step.Expected, _guard.Shortage);
        });
    }

    [Fact]
    public void Users_have_an_eighth_of_max_bytes_to_themselves_however_large_the_files_are()
    {
        const long MaxBytes = 64 << 20;
        long tableBytes = 100 * MaxBytes;
        DiskSpaceMonitor space = new(0, new StoreBound(Path.GetTempPath(), MaxBytes, () => tableBytes));
        space.Update(long.MaxValue, _now);

        Assert.Equal(Shortage.Growth, space.Shortage);
        Assert.Equal([true, false, true, true, true], new[] { MaxBytes / 8, 1, 0, -1, 1 }.Select(space.TryGrowUsers));
        tableBytes = MaxBytes;
        space.Update(long.MaxValue, _now);
        Assert.True(space.TryGrowUsers(MaxBytes));
    }

    [Fact]
    public void Only_a_change_is_told_so_that_it_is_logged_once()
    {
        Assert.True(Update(0));
        Assert.False(Update(0));
        Assert.False(Update(1));
        Assert.True(Update(Bound * 2));
        Assert.False(Update(Bound * 2));
    }

    [Fact]
    public void New_keys_are_taken_again_a_sixteenth_above_the_bound()
    {
        Update(Bound - 1);

        Assert.False(Update(Bound));
        Assert.False(Update(Bound + (Bound / 16) - 1));
        Assert.True(_guard.IsShort);
        Assert.True(Update(Bound + (Bound / 16)));
        Assert.False(_guard.IsShort);
    }

    [Fact]
    public void Free_space_that_swings_about_the_bound_does_not_flap()
    {
        int changes = 0;
        for (int i = 0; i < 100; i++)
        {
            changes += Update(Bound + (i % 2 == 0 ? -10 : 10)) ? 1 : 0;
        }

        Assert.Equal(1, changes);
    }

    [Fact]
    public void The_filesystem_is_asked_at_once_and_then_once_an_interval()
    {
        Assert.True(_guard.IsDue(TimeSpan.Zero));

        _guard.Update(Bound, _now);

        Assert.False(_guard.IsDue(_now));
        Assert.False(_guard.IsDue(_now + DiskSpaceMonitor.Interval - TimeSpan.FromTicks(1)));
        Assert.True(_guard.IsDue(_now + DiskSpaceMonitor.Interval));
    }

    private bool Update(long freeBytes) => _guard.Update(freeBytes, _now += DiskSpaceMonitor.Interval);
}
