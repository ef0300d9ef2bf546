using System.Text;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Proxying;
using Xunit;

namespace Holdfast.Tests.Proxy;

public sealed class ProxiedUsersTests
{
    private static readonly UserReport s_users = new(100, 10, 5, new(1, 2, 3, 4))
    {
        Loss = new("flushed", "shop at 10.0.0.5 flushed.", default, IsActive: true),
        Flushes = [new(0, default, "shop at 10.0.0.5", 7, "shop at 10.0.0.5 flushed.")],
    };

    [Fact]
    public void A_probe_without_a_login_learns_of_a_loss_but_no_caller_or_address()
    {
        var json = new InstanceReport("p", "1") { Clients = new(ProxiedUsers.Anonymize(s_users), []) }.ToJson();

        Assert.DoesNotMatch(@"shop|10\.0", Encoding.UTF8.GetString(json));
        Assert.True(InstanceReport.Parse(json).Clients!.Users is { Loss.IsActive: true, Flushes: [{ Keys: 7 }] });
    }

    [Fact]
    public void Counters_add_up_a_flush_is_shown_once_and_an_active_loss_wins()
    {
        var other = s_users with { InUse = 90, Loss = new("expired", "Over.", DateTimeOffset.UnixEpoch, IsActive: false) };

        var all = ProxiedUsers.Combine([other, s_users])!;

        Assert.Equal((100, true, 20, 10, new(2, 4, 6, 8)), (all.InUse, all.IsEstimate, all.Logins, all.Logouts, all.Misses));
        Assert.Equal(s_users.Loss, all.Loss);
        Assert.Single(all.Flushes);
    }
}
