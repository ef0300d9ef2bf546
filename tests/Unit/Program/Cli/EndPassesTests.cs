using Holdfast.Admin;
using Holdfast.Cli;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class EndPassesTests
{
    private static readonly EndRequest s_ofUser = new(null, null, null, null, null, Ends: true) { Attribute = "user=17" };

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 2, 0)]
    [InlineData(false, 2, 1, 0)]
    [InlineData(true, 2, 1, 1, 1)]
    public async Task A_search_for_a_user_goes_on_until_it_finds_no_session(bool mayHaveMissed, params int[] matches)
    {
        Queue<int> left = new(matches);

        var result = await EndCommand.RepeatAsync(s_ofUser, _ => Found(left.Dequeue()));

        Assert.Empty(left);
        Assert.Equal((matches.Sum(), 100, mayHaveMissed), (result.Total.Matched, result.Total.Searched, result.MayHaveMissed));
    }

    [Fact]
    public async Task A_count_and_a_search_by_prefix_run_once()
    {
        foreach (
            var request in (EndRequest[])[s_ofUser with { Ends = false }, s_ofUser with { Attribute = null, Prefix = "sess:" }]
        )
        {
            var (total, mayHaveMissed) = await EndCommand.RepeatAsync(request, _ => Found(2));

            Assert.Equal((2, false), (total.Matched, mayHaveMissed));
        }
    }

    private static Task<EndStep> Found(int matches) =>
        Task.FromResult(new EndStep(100, matches, 0, 0, Next: null, StopsSaves: true));
}
