using Holdfast.Health;
using Holdfast.Observing;
using Holdfast.Proxy.Instances;

namespace Holdfast.Proxy;

/// <summary>The graphs of a proxy. Its hosts are the instances, and it does not measure durations.</summary>
public static class ProxyHistory
{
    public static StatusHistory Create(ProxyServices proxy)
    {
        UserTotals users = new(); // the history takes one sample at a time
        return new(
            () => new(Bounds: [], [proxy.Metrics.Commands], proxy.Metrics.Unavailable + proxy.Metrics.InDoubt),
            () =>
                proxy.Pool.Describe().Select(one => (one.Address, one.Is(InstanceState.Serving) ? StatusHistory.Up : one.State)),
            () => users.Add(ReadUsers(proxy.Pool)),
            proxy.Time
        );
    }

    private static Dictionary<string, UserReport> ReadUsers(InstancePool pool)
    {
        Dictionary<string, UserReport> byAddress = [];
        foreach (var (address, report) in pool.ReadReports())
        {
            if (report.Users is { } users)
            {
                byAddress[address] = users;
            }
        }

        return byAddress;
    }
}
