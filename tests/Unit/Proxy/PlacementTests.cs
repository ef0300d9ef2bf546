using Holdfast.Proxy.Instances;
using Xunit;

namespace Holdfast.Tests.Proxy;

public sealed class PlacementTests
{
    [Theory]
    [InlineData(40, true, 0, 40, 0)]
    [InlineData(100, true, 36, 64, 0)]
    [InlineData(300, true, 100, 100, 100)]
    [InlineData(6, false, 2, 2, 2)]
    public void A_proxy_fills_its_instances_in_the_order_of_their_lots(int count, bool takesTrunks, params int[] expected)
    {
        int[] lots = [7, 3, -2];
        var clients = new int[lots.Length];

        for (var client = 0; client < count; client++)
        {
            clients[Enumerable.Range(0, lots.Length).MinBy(one => Placement.RankOf(clients[one], takesTrunks, lots[one]))]++;
        }

        Assert.Equal(expected, clients);
    }
}
