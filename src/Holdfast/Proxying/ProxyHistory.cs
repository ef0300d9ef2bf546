using Holdfast.Health;
using Holdfast.Proxy;
using Holdfast.Proxy.Instances;

namespace Holdfast.Proxying;

/// <summary>The graphs of a proxy. Its hosts are the instances, and it does not measure durations.</summary>
internal static class ProxyHistory
{
    public static StatusHistory Create(ProxyServices proxy) =>
        new(
            () => new(Bounds: [], [proxy.Metrics.Commands], proxy.Metrics.Unavailable + proxy.Metrics.InDoubt),
            () =>
                proxy
                    .Pool.Describe()
                    .Select(one => (one.Address, one.State == InstanceState.Serving.ToName() ? StatusHistory.Up : one.State)),
            () => null,
            proxy.Time
        );
}
