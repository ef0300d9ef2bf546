using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Proxy;
using Holdfast.Proxy.Instances;
using Holdfast.Telemetry.Writers;
using Holdfast.Users;

namespace Holdfast.Proxying;

/// <summary>What <c>holdfast status</c> shows of a proxy.</summary>
/// <param name="Addresses">Where it serves Redis clients.</param>
internal sealed record ProxyStatus(
    StatusHealth Health,
    string Summary,
    IReadOnlyList<string> Addresses,
    string Version,
    DateTimeOffset Started,
    IReadOnlyList<InstanceStatus> Instances,
    ProxyCounts Counts,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<RefusalView> Refusals
)
{
    public const string Path = "/proxy/status";

    /// <summary>A proxy of an older version sends none.</summary>
    public WriterReport? Writers { get; init; }

    /// <summary>The sum over its instances; null while none tells. A proxy of an older version sends none.</summary>
    public UserReport? Users { get; init; }

    public static ProxyStatus Read(ProxyServices proxy, IReadOnlyList<string> addresses, DateTimeOffset started)
    {
        var (instances, metrics) = (proxy.Pool.Describe(), proxy.Metrics);
        List<string> unresolved = [.. proxy.Pool.NameProblems];
        var serving = instances.Count(one => one.State == InstanceState.Serving.ToName());
        var (health, summary) = proxy.Pool.Best.CanServe() switch
        {
            false => (StatusHealth.Unavailable, "No instance can serve. Commands wait, and then get LOADING."),
            _ when serving < instances.Count || unresolved.Count > 0 => (
                StatusHealth.Degraded,
                "The proxy serves, but not with all of its instances."
            ),
            _ when serving == 1 => (StatusHealth.Healthy, "The proxy serves. While its one instance restarts, commands wait."),
            _ => (StatusHealth.Healthy, "The proxy serves with all of its instances. You can stop one without an outage."),
        };
        return new(
            health,
            summary,
            addresses,
            BuildInfo.Version,
            started,
            instances,
            new(proxy.Clients, proxy.WaitingClients, metrics.Commands, metrics.Repeats, metrics.Unavailable, metrics.InDoubt),
            [.. unresolved, .. instances.Select(one => one.Warning).OfType<string>()],
            RefusalView.ReadRecent(proxy.Refusals, proxy.Time)
        )
        {
            Writers = proxy.Writers.Read(),
        };
    }
}

/// <summary>The clients now, and the commands since the start.</summary>
internal sealed record ProxyCounts(int Clients, int WaitingClients, long Commands, long Repeated, long Unavailable, long InDoubt);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(ProxyStatus))]
internal sealed partial class ProxyJson : JsonSerializerContext;
