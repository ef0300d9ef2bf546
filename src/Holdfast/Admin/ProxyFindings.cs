using Holdfast.Peers;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy;
using Holdfast.Proxy.Instances;
using Holdfast.Storage.Systems;

namespace Holdfast.Admin;

/// <summary>The findings that only a proxy has.</summary>
internal static class ProxyFindings
{
    private const string AskInstances = "Run 'holdfast status' on the instances.";

    public static IEnumerable<Finding> OfInstances(
        IReadOnlyList<InstanceStatus> instances,
        InstanceState best,
        DateTimeOffset now
    )
    {
        if (!best.CanServe())
        {
            var example = instances.FirstOrDefault(one => one.Reason is not null) is { } first
                ? $" {first.Address}: {first.Reason}."
                : "";
            yield return new(Impact.Outage, $"No instance can serve. Commands wait, and then get LOADING.{example}");
        }

        foreach (var one in instances.Where(one => best.CanServe() && !one.Is(InstanceState.Serving)))
        {
            yield return best == InstanceState.Serving && IsRetired(one, now)
                ? new(
                    Impact.Warning,
                    $"The proxy serves without {one.Address}. If that instance will not return, remove it from proxy.to."
                )
                : new(Impact.AtRisk, $"The proxy serves, but not with all of its instances. {one.Address}: {one.Reason}.");
        }

        foreach (var warning in instances.Select(one => one.Warning).OfType<string>())
        {
            yield return new(Impact.Warning, warning);
        }
    }

    /// <summary>The name of a retired instance may never return. That is only a warning while an instance of another name serves.</summary>
    public static Finding OfName(NameProblem name, IReadOnlyList<InstanceStatus> instances, DateTimeOffset now)
    {
        var own = instances.Where(one => name.Addresses.Contains(one.Address)).ToList();
        var anotherServes = instances.Except(own).Any(one => one.Is(InstanceState.Serving));
        var isRetired = own.Count > 0 && own.TrueForAll(one => IsRetired(one, now));
        var isForgotten = (now - name.Since).TotalMilliseconds >= InstanceList.ForgetAfterMs;
        return new(anotherServes && (isRetired || isForgotten) ? Impact.Warning : Impact.AtRisk, name.Text);
    }

    public static IEnumerable<Finding> OfReports(IEnumerable<(string Address, ClientReport Report)> reports) =>
        from one in reports
        from problem in one.Report.Problems ?? []
        group one.Address by problem into same
        select new Finding(Impact.ClientsFail, $"At {string.Join(" and ", same)}: {same.Key} Run 'holdfast status' there.");

    public static IEnumerable<Finding> OfFailures(IEnumerable<ClientFailure> recurring, bool keepWaiting) =>
        recurring
            .Select(Describe)
            .Concat(keepWaiting ? [$"Commands keep waiting for an instance or its storage. {AskInstances}"] : [])
            .Select(text => new Finding(Impact.ClientsFail, text));

    /// <summary>An upgrade leaves a running proxy alone, because a restart closes its clients' connections.</summary>
    public static IEnumerable<Finding> OfReplacedProgram()
    {
        const string Text =
            "The program was upgraded, but this proxy still runs the earlier one, and can go on so. To change that, "
            + "take this web server out of its load balancer, and run 'sudo systemctl restart holdfast-proxy'.";
        return Platform.Current.IsProgramReplaced ? [new(Impact.Warning, Text)] : [];
    }

    /// <summary>The proxy gives up on a dead instance when its peers do.</summary>
    private static bool IsRetired(InstanceStatus one, DateTimeOffset now) =>
        one.Is(InstanceState.Leaving)
        || one.Is(InstanceState.Stopped)
        || (
            (one.Is(InstanceState.Down) || one.Is(InstanceState.Silent))
            && (now - one.Since).TotalMilliseconds >= InstanceList.ForgetAfterMs
        );

    private static string Describe(ClientFailure failure) =>
        failure switch
        {
            ClientFailure.LinkRefused =>
                "An instance refuses new connections of this proxy, probably for limits.max_connections or "
                    + $"limits.max_connections_per_client. {AskInstances}",
            ClientFailure.NoRoom => $"Writes fail again and again, because an instance has no room for them. {AskInstances}",
            _ => $"Commands fail again and again, because no instance serves them. {AskInstances}",
        };
}
