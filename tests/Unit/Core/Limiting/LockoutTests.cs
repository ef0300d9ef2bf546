using System.Net;
using Holdfast.Admin;
using Holdfast.Limiting;
using Xunit;

namespace Holdfast.Tests.Limiting;

public sealed class LockoutTests
{
    [Theory]
    [InlineData(100, 0, false, false)]
    [InlineData(95, 5, false, false)]
    [InlineData(95, 0, true, false)]
    [InlineData(95, 0, false, null)]
    [InlineData(50, 0, true, null)]
    [InlineData(80, 20, true, true)]
    [InlineData(0, 100, false, true)]
    public void A_full_limit_is_blamed_on_strangers_unless_applications_hold_nearly_all(
        int loggedIn,
        int strangers,
        bool hasRefused,
        bool? isByStrangers
    )
    {
        var open = Enumerable
            .Range(0, loggedIn + strangers)
            .Select(index => ((IPAddress?)IPAddress.Loopback, index < loggedIn))
            .ToList();

        Assert.Equal(isByStrangers, Lockout.Find(open, new() { MaxConnections = 100 }, hasRefused)?.IsByStrangers);
        Assert.Equal(isByStrangers, Lockout.Find(open, new() { MaxConnectionsPerClient = 100 }, hasRefused)?.IsByStrangers);
    }

    [Fact]
    public void The_largest_holder_is_named_first_even_if_probes_take_the_last_places()
    {
        var leaked = Enumerable.Repeat<(IPAddress?, bool)>((IPAddress.Parse("192.0.2.1"), true), 89);
        var probes = Enumerable.Repeat<(IPAddress?, bool)>((IPAddress.Parse("192.0.2.2"), false), 11);

        var lockout = Lockout.Find([.. leaked, .. probes], new() { MaxConnections = 100 }, hasRefusedLately: true);

        var finding = Assert.Single(ClientFindings.Of(lockout, []));
        Assert.Equal(Impact.Warning, finding.Impact);
        Assert.Matches(@"89 connections are from 192.0.2.1.*leaks.*192.0.2.2 .*unauthenticated connections \(11\)", finding.Text);
    }
}
