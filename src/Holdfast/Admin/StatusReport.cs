using Holdfast.Access;
using Holdfast.Engines;
using Holdfast.Observing;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;
using static System.FormattableString;

namespace Holdfast.Admin;

/// <summary>Lays out the status of an instance or a proxy.</summary>
internal sealed class StatusReport(DateTimeOffset now)
{
    public const string NotReady = "the instance waits for the storage, or is stopping";
    public const string NoOther = "No other instance is known to serve. Start one before you stop the last.";

    private const int AddressWidth = 22;

    private readonly Report _report = new() { Width = 80 };

    public Report Of(StatusView status)
    {
        AddHealth(status.Health, status.Summary).Line(status.Copies).Gap();
        AddUsers(status.Users, isLowerBound: false);
        _report.Field("user index", status.UserIndex);
        AddHosts(status.Hosts);
        _report.Field("sessions", status.Sessions?.Summary);
        if (status.Embedded is { } disk)
        {
            _report.Field("disk", $"{Size(disk.FreeBytes)} of {Size(disk.SizeBytes)} free");
            _report.Field("last backup", disk.LastBackup is null ? "never" : Time(disk.LastBackup));
            _report.Field("new keys", disk.TakesWrites ? "accepted" : "refused");
        }

        AddInstance(status.Instance);
        AddUsage([.. status.Passwords, .. status.Ports]);
        AddPeers(status.Instances);
        if (status.Move is { } move)
        {
            _report.Gap().Line($"move: {move.Summary}");
        }

        return AddFindings(status.Warnings, status.Refusals);
    }

    public Report Of(ProxyStatus status)
    {
        AddHealth(status.Health, status.Summary).Gap();
        AddUsers(status.Users, isLowerBound: true);
        var width = WidthOf(status.Instances.Select(one => one.Address)) + 1;
        foreach (var one in status.Instances)
        {
            var version = one.Version is null ? "" : $", version {one.Version}";
            _report.Field(one.Address, $"{one.State} since {Time(one.Since)}, clients: {one.Clients}{version}", width: width);
            _report.Line(one.Reason is null ? null : $"  {one.Reason}.");
        }

        var (clients, waiting, commands, repeated, unavailable, inDoubt) = status.Counts;
        _report.Gap();
        _report.Field("this proxy", $"{string.Join(" and ", status.Addresses)}, version {Release(status.Version)}");
        _report.Field("started", Time(status.Started));
        _report.Field("clients", $"{clients}, waiting: {waiting}");
        _report.Field("commands", $"{commands}, repeated: {repeated}, not served: {unavailable}, in doubt: {inDoubt}");
        AddUsage([.. status.Passwords, .. status.Ports]);
        if (status.Writers.Top.Count > 0)
        {
            _report.Gap().AddWriters(status.Writers, isOfProxy: true);
        }

        return AddFindings(status.Warnings, status.Refusals);
    }

    /// <summary>The part of the status page below its graphs.</summary>
    /// <param name="prefixes">Null for a proxy, which knows no keys.</param>
    public Report OfPage(PrefixReport? prefixes, WriterReport writers, IReadOnlyList<Usage> usage)
    {
        _report.AddPrefixes(prefixes).AddWriters(writers, isOfProxy: prefixes is null);
        AddUsage(usage, title: "Passwords and ports");
        return _report;
    }

    private static string Release(string version) => version.Split('+')[0];

    private static string Size(long bytes) => bytes < 10L << 30 ? $"{bytes >> 20} MiB" : $"{bytes >> 30} GiB";

    /// <summary>Includes one space after the longest text.</summary>
    private static int WidthOf(IEnumerable<string> texts) => texts.Select(text => text.Length + 1).Append(0).Max();

    private string Time(DateTimeOffset? time) => time is { } at ? ShortTime.Format(at, now) : "";

    private Report AddHealth(StatusHealth health, string summary)
    {
        var tone = health switch
        {
            StatusHealth.Healthy => Tone.Good,
            StatusHealth.Degraded => Tone.Warning,
            _ => Tone.Error,
        };
        return _report.Line(health.ToString().ToUpperInvariant(), tone).Line(summary);
    }

    private void AddUsers(UserReport? users, bool isLowerBound)
    {
        if (users is null)
        {
            return;
        }

        var qualifier = (isLowerBound ? "at least " : "") + (users.IsEstimate ? "about " : "");
        _report.Field("users", Invariant($"sessions in use: {qualifier}{users.InUse:N0}"));
        foreach (var keys in users.SessionKeys)
        {
            var name = (keys.Framework is null ? "" : $"{keys.Framework}, ") + keys.Pattern;
            _report.Field("application", Invariant($"{name} in database {keys.Database}: {keys.InUse:N0} in use"));
            _report.Field("", keys.Summary);
        }

        var (expired, deleted, flushed, unknown) = users.Misses;
        _report.Field("since start", Invariant($"logins: {users.Logins:N0}, logouts: {users.Logouts:N0}"));
        _report.Field(
            "misses",
            Invariant($"expired: {expired:N0}, deleted: {deleted:N0}, flushed: {flushed:N0}, unknown: {unknown:N0}")
        );
        foreach (var flush in users.Flushes)
        {
            _report.Field("flush", flush.Summary, Tone.Warning);
        }

        _report.Gap();
    }

    private void AddHosts(IReadOnlyList<HostView> hosts)
    {
        var addresses = Math.Max(AddressWidth, WidthOf(hosts.Select(host => host.Address))); // an IPv6 address can be longer
        var times = WidthOf(hosts.Select(host => Time(host.Since)));
        foreach (var (address, state, since, reason) in hosts)
        {
            _report.Field(address, $"{state, -11}{Time(since).PadRight(times)}{reason}".TrimEnd(), width: addresses);
        }
    }

    private void AddInstance(InstanceView instance)
    {
        _report.Field("this instance", $"{instance.Address}, version {Release(instance.Version)}");
        _report.Field("started", Time(instance.Started));
        if (!instance.IsInUse)
        {
            var (state, reason) = instance switch
            {
                { Depooled: { } depooled } => ("OUT OF USE", $"since {Time(depooled.Since)}: {depooled.Reason}"),
                { LeftPool: not null } => ("LEFT THE POOL", "it returns by itself"),
                _ => ("NOT READY", NotReady),
            };
            _report.Field(state, reason);
        }

        if (instance.WaitingCommands > 0)
        {
            _report.Field("waiting", $"Redis commands that wait for the storage: {instance.WaitingCommands}", Tone.Warning);
        }
    }

    private void AddUsage(IReadOnlyList<Usage> all, string? title = null)
    {
        if (all.Count == 0)
        {
            return;
        }

        _report.Gap().Line(title, Tone.Title);
        var width = WidthOf(all.Select(usage => usage.Name)) + 1;
        foreach (var (name, connections, lastUsed, lastClient) in all)
        {
            var last = (lastUsed is null ? "" : $", last {Time(lastUsed)}") + (lastClient is null ? "" : $" from {lastClient}");
            var text = connections == 0 && lastUsed is null ? "not used since the start" : $"connections: {connections}{last}";
            _report.Field(name, text, width: width);
        }
    }

    private void AddPeers(IReadOnlyList<PeerView> peers)
    {
        if (peers.Count == 0)
        {
            return;
        }

        _report.Gap().Line("instances", Tone.Title);
        var (machines, addresses) = (WidthOf(peers.Select(one => one.Machine)), WidthOf(peers.Select(one => one.Address)));
        foreach (var one in peers)
        {
            var place = one.Machine.PadRight(machines) + one.Address.PadRight(addresses);
            _report.Line($"  {place}{one.State, -12}{Release(one.Version)}{(one.IsThis ? " (this one)" : "")}");
        }

        _report.Line(PeerView.HasServingPeer(peers) ? null : $"  {NoOther}");
    }

    private Report AddFindings(IEnumerable<string> warnings, IEnumerable<RefusalView> refusals)
    {
        foreach (var warning in warnings)
        {
            _report.Gap().Line($"warning: {warning}", Tone.Warning);
        }

        foreach (var (_, cause, remedy, count, last, client) in refusals)
        {
            var requests = count == 1 ? "1 request" : $"{count} requests";
            _report.Gap().Line($"refused: {requests}, the last at {Time(last)} from {client}", Tone.Warning);
            _report.Line($"cause:   {cause}").Line($"remedy:  {remedy}");
        }

        return _report;
    }
}
