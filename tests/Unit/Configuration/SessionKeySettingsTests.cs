using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class SessionKeySettingsTests
{
    [Theory]
    [InlineData("key_databases: [16]", "below redis.databases (16)")]
    [InlineData("key_databases: [first]", "found 'first'")]
    [InlineData("key_prefixes: ['sess:*']", "found 'sess:*'")]
    public void A_setting_that_would_blind_the_alarm_is_an_error(string keys, string problem) =>
        Assert.Contains(problem, Reading.Problems($"sessions: {{{keys}}}")[0], StringComparison.Ordinal);
}
