using Holdfast.Limiting;
using Xunit;

namespace Holdfast.Tests.Limiting;

public sealed class RecurrenceTests
{
    [Theory]
    [InlineData(false, 0, new[] { 0 })]
    [InlineData(false, 0, new[] { 0, 0, 0, 0, 0, 0 })]
    [InlineData(false, 400, new[] { 0, 100, 200, 300, 400 })]
    [InlineData(true, 19, new[] { 0, 1, 2, 3, 4 })]
    [InlineData(false, 20, new[] { 0, 1, 2, 3, 4 })]
    [InlineData(false, 25, new[] { 0, 1, 2, 3, 4, 25 })]
    [InlineData(true, 62, new[] { 0, 1, 3, 7, 15, 31 })]
    [InlineData(false, 181, new[] { 0, 30, 60, 90, 120 })]
    [InlineData(true, 68, new[] { 0, 1, 2, 3, 4, 34, 35, 36, 37, 38 })]
    [InlineData(false, 99, new[] { 0, 1, 2, 3, 4, 34, 35, 36, 37, 38 })]
    [InlineData(true, 64, new[] { 0, 1, 2, 32, 33, 34 })]
    [InlineData(true, 305, new[] { 0, 61, 122, 183, 244 })]
    [InlineData(false, 335, new[] { 0, 61, 122, 183, 244 })]
    public void Five_failures_in_a_series_recur_until_the_series_ends(bool isActive, int now, int[] seconds)
    {
        var series = seconds.Aggregate(default(Recurrence), (before, at) => before.Add(TimeSpan.FromSeconds(at)));

        Assert.Equal(isActive, series.IsActive(TimeSpan.FromSeconds(now)));
    }
}
