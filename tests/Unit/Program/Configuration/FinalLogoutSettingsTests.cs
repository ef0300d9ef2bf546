using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class FinalLogoutSettingsTests
{
    [Fact]
    public void A_time_and_prefixes_turn_it_on()
    {
        var options = Reading.Options("sessions:\n  final_logout: 60s\n  final_logout_prefixes: ['sess:', ':1:django']\n");

        Assert.Equal(TimeSpan.FromSeconds(60), options.FinalLogout.Time);
        Assert.Equal(["sess:", ":1:django"], options.FinalLogout.Prefixes);
    }

    [Fact]
    public void A_prefix_may_be_empty_and_needs_no_time()
    {
        var options = Reading.Options("sessions: {final_logout_prefixes: [''], frameworks: ['express,prefix=']}");

        Assert.Equal(TimeSpan.FromHours(1), options.FinalLogout.Time);
        Assert.Equal([""], options.FinalLogout.Prefixes);
        Assert.Equal("", Assert.Single(options.SessionKeys.Frameworks).Prefix);
    }

    [Theory]
    [InlineData("final_logout: 60ms, final_logout_prefixes: ['sess:']", "give 1s or more")]
    [InlineData("final_logout_prefixes: 'sess:,'", "found an empty one")]
    [InlineData("final_logout: 60s, final_logout_prefixes: ['sess:*']", "found 'sess:*'")]
    public void A_setting_that_would_protect_nothing_or_drop_too_much_is_an_error(string keys, string problem) =>
        Assert.Contains(problem, Reading.Problems($"sessions: {{{keys}}}")[0], StringComparison.Ordinal);
}
