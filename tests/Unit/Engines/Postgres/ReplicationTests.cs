using Holdfast.Engines.Postgres.Hosts;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class ReplicationTests
{
    [Theory]
    [InlineData("", "on", 0)]
    [InlineData("a, b", "on", 1)]
    [InlineData("*", "remote_write", 1)]
    [InlineData("2 (a, b, c)", "on", 2)]
    [InlineData("FIRST 3 (a, b, c)", "on", 3)]
    [InlineData("any 2(a,b)", "remote_apply", 2)]
    public void The_required_standbys_follow_from_their_list_at_each_commit_level(string names, string level, int required) =>
        Assert.Equal(required, new Replication { StandbyNames = names, CommitLevel = level }.Required);

    [Theory]
    [InlineData("*", "orders", true)]
    [InlineData("ANY 1 (db2,ORDERS)", "orders", true)]
    [InlineData("FIRST 1 (db2, \"my, orders\")", "my, orders", true)]
    [InlineData("FIRST 1 (db2, first2)", "first", false)]
    [InlineData("", "orders", false)]
    public void A_receiver_is_listed_by_its_name_or_a_star(string names, string name, bool isListed) =>
        Assert.Equal(isListed, new Replication { StandbyNames = names }.Lists(name));

    [Theory]
    [InlineData("user=r fallback_application_name=15/main sslmode=prefer", "15/main")]
    [InlineData("fallback_application_name=walreceiver application_name=db2", "db2")]
    [InlineData("application_name='db 2' port=5432", "db 2")]
    public void A_standby_knows_its_name(string upstream, string name) =>
        Assert.Equal(name, new Replication { Upstream = upstream }.OwnName);
}
