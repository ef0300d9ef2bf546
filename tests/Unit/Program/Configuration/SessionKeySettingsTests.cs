using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class SessionKeySettingsTests
{
    [Theory]
    [InlineData("key_databases: [16]", "below redis.databases (16)")]
    [InlineData("key_databases: [first]", "found 'first'")]
    [InlineData("key_prefixes: ['sess:*']", "found 'sess:*'")]
    [InlineData("frameworks: [djanog]", "express, fastify, flask")]
    [InlineData("frameworks: ['django,database=16']", "below redis.databases (16)")]
    [InlineData("frameworks: ['django,database=-1']", "found 'database=-1'")]
    [InlineData("frameworks: ['prefix=shop:,django']", "found 'prefix=shop:'")]
    [InlineData("frameworks: ['express,prefix=sess:*']", "found 'prefix=sess:*'")]
    [InlineData("frameworks: ['express,prefix=a,prefix=b']", "found 'prefix=b'")]
    [InlineData("frameworks: [{name: express}]", "as in 'express,prefix=shop:,database=1'")]
    public void A_setting_that_would_blind_the_alarm_is_an_error(string keys, string problem) =>
        Assert.Contains(problem, Reading.Problems($"sessions: {{{keys}}}")[0], StringComparison.Ordinal);

    [Theory]
    [InlineData("[Django, 'express,database=1,prefix=shop:']")]
    [InlineData("'django, express, prefix=shop:, database=1'")]
    public void Each_framework_has_its_own_prefix_and_database_and_needs_no_prefixes_for_its_logouts(string frameworks)
    {
        var options = Reading.Options($"sessions: {{frameworks: {frameworks}, final_logout: 5m}}");

        Assert.Equal(["django", "express,prefix=shop:,database=1"], options.SessionKeys.Frameworks.Select(named => $"{named}"));
    }
}
