using Holdfast.Health;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Proxying;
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

/// <summary>
/// Adds up how much the counters of each instance rise. A plain sum would jump when an instance returns to the proxy, and the graphs
/// would show all its past logins at once. Not thread-safe.
/// </summary>
internal sealed class UserTotals
{
    private IReadOnlyDictionary<string, UserReport> _last = new Dictionary<string, UserReport>();
    private UserReport _total = new(0, 0, 0, new(0, 0, 0, 0));

    /// <summary>Takes the current reports by address. Returns the totals, or null without a report.</summary>
    public UserReport? Add(IReadOnlyDictionary<string, UserReport> reports)
    {
        var rises =
            from report in reports
            let rise = UserStep.Between(_last.GetValueOrDefault(report.Key, report.Value), report.Value)
            select new UserReport(rise.InUse, rise.Logins, rise.Logouts, rise.Misses);
        _total = ProxiedUsers.Combine([_total with { InUse = 0 }, .. rises])!;
        _last = reports;
        return reports.Count == 0 ? null : _total;
    }
}
