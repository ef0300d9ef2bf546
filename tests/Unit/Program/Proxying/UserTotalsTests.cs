using Holdfast.Observing;
using Holdfast.Proxy;
using Xunit;

namespace Holdfast.Tests.Proxying;

public sealed class UserTotalsTests
{
    private readonly UserTotals _totals = new();

    [Fact]
    public void An_instance_that_leaves_returns_or_restarts_makes_no_jump()
    {
        Assert.Null(AddLogins());
        Assert.Equal(0, AddLogins(100, 5000));
        Assert.Equal(3, AddLogins(101, 5002));
        Assert.Equal(4, AddLogins(102));
        Assert.Equal(5, AddLogins(103, 5002));
        Assert.Equal(6, AddLogins(0, 5003));
    }

    private long? AddLogins(params long[] ofInstances) =>
        _totals
            .Add(ofInstances.Index().ToDictionary(one => $"{one.Index}", one => new UserReport(1, one.Item, 0, new(0, 0, 0, 0))))
            ?.Logins;
}
