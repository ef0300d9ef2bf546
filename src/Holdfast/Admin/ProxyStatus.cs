using Holdfast.Access;
using Holdfast.Engines;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy;
using Holdfast.Proxy.Instances;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Admin;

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
    public required WriterReport Writers { get; init; }

    /// <summary>Combined from its instances; null while none tells.</summary>
    public UserReport? Users { get; init; }

    /// <summary>The passwords of each instance that serves, whose files can differ.</summary>
    public IReadOnlyList<Usage> Passwords { get; init; } = [];

    /// <summary>Each plain port with the TLS port beside it.</summary>
    public IReadOnlyList<Usage> Ports { get; init; } = [];

    public static ProxyStatus Read(
        ProxyServices proxy,
        IReadOnlyList<string> addresses,
        DateTimeOffset started,
        Lockout? lockout = null,
        IEnumerable<Finding>? ofFiles = null
    )
    {
        var (instances, metrics) = (proxy.Pool.Describe(), proxy.Metrics);
        var reports = proxy.Pool.ReadReports();
        var users = ProxiedUsers.Combine([.. reports.Select(one => one.Report.Users).OfType<UserReport>()]);
        var (health, summary, warnings) = StatusRule.Decide(
            [
                .. ProxyFindings.OfInstances(instances, proxy.Pool.Best, proxy.Time.GetUtcNow()),
                .. proxy.Pool.Names.Problems.Select(problem => ProxyFindings.OfName(problem, instances, proxy.Time.GetUtcNow())),
                .. ClientFindings.OfUsers(users),
                .. ClientFindings.Of(lockout, proxy.Refusals.ReadRecurring()),
                .. ProxyFindings.OfReports(reports),
                .. ProxyFindings.OfFailures(proxy.Failures.ReadRecurring(), proxy.Failures.KeepWaiting),
                .. ofFiles ?? [],
            ],
            instances.Count(one => one.Is(InstanceState.Serving)) switch
            {
                1 => "The proxy serves. While its one instance restarts, commands wait.",
                var serving when serving < instances.Count =>
                    $"The proxy serves with {serving} instances. You can stop one without an outage.",
                _ => "The proxy serves with all of its instances. You can stop one without an outage.",
            }
        );
        return new(
            health,
            summary,
            addresses,
            BuildInfo.Version,
            started,
            instances,
            new(proxy.Clients, proxy.WaitingClients, metrics.Commands, metrics.Repeats, metrics.Unavailable, metrics.InDoubt),
            warnings,
            RefusalView.ReadRecent(proxy.Refusals, proxy.Time)
        )
        {
            Writers = proxy.Writers.Read(),
            Users = users,
            Passwords =
            [
                .. from one in reports
                from usage in one.Report.Passwords ?? []
                select usage with
                {
                    Name = $"{usage.Name} at {one.Address}",
                },
            ],
        };
    }
}

/// <summary>The clients now, and the commands since the start.</summary>
internal sealed record ProxyCounts(int Clients, int WaitingClients, long Commands, long Repeated, long Unavailable, long InDoubt);
