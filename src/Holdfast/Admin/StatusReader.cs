using Holdfast.Access;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Limiting;
using Holdfast.Move;
using Holdfast.Naming;
using Holdfast.Peers;
using Holdfast.Resp.Proxying;
using Holdfast.Transactions;
using Holdfast.Users;

namespace Holdfast.Admin;

/// <summary>Collects the findings of an instance, for its operator and for its proxies. Thread-safe.</summary>
/// <param name="peers">Null for an engine that has only one instance.</param>
/// <param name="names">Null without listing.</param>
internal sealed class StatusReader(
    IEngine engine,
    SessionService service,
    UserWatch watch,
    ServiceHealth health,
    SessionCounter sessions,
    Mover mover,
    PeerWatch? peers,
    NameUpkeep? names,
    Func<CanaryReport> canaries,
    Func<Lockout?> findLockout
)
{
    private readonly SharedReading<List<Finding>> _keyRings = new(
        () => KeyRingFindings.ReadAsync(service, sessions.ReadNow()),
        [],
        service.Time
    );

    /// <summary>Whether <c>listing.previous_key_file</c> is set.</summary>
    public required bool NamesPreviousKey { private get; init; }

    public required Func<List<Usage>> ReadPasswords { private get; init; }

    public required Func<List<Usage>> ReadPorts { private get; init; }

    public required Func<IEnumerable<Finding>> FindConfigurationProblems { private get; init; }

    public async Task<StatusView> ReadAsync(InstanceView instance, CancellationToken cancellation)
    {
        var count = await sessions.ReadSoonAsync();
        var storage = await engine.ReadStatusAsync(await health.Probe.AskEngineAsync(cancellation), cancellation);
        if (peers is not null && storage.Health == StatusHealth.Healthy)
        {
            await peers.WaitForFirstRoundAsync(cancellation);
        }

        var keyRings = storage.Health == StatusHealth.Unavailable ? [] : await _keyRings.ReadRecentAsync();
        var (move, instances, users) = (mover.Describe(), peers?.Read() ?? [], watch.Read());
        var (state, summary, warnings) = StatusRule.Decide(
            [
                .. StorageFindings.Of(storage, canaries(), instance.LeftPool),
                .. StorageFindings.OfMove(move, mover.Health, mover.RecentFailure),
                .. StorageFindings.OfHiddenDatabases(count, service.DatabaseCount),
                .. ListingFindings.Of(names?.Report, NamesPreviousKey),
                .. ClientFindings.OfUsers(users),
                .. FrameworkFindings.Of(
                    service.SessionKeys.Frameworks,
                    users,
                    service.Tombstones.Final.FindNotFinal(service.Store.NowMs)
                ),
                .. FindRefusedClients(),
                .. PeerFindings.Of(instances),
                .. FindConfigurationProblems(),
                .. keyRings,
            ],
            storage.Summary
        );
        return new(state, summary, storage.MayHostStop, instance)
        {
            DataCenter = storage.DataCenter,
            Copies = storage.Copies,
            Hosts = storage.Hosts,
            Instances = [.. instances.Select((one, index) => PeerView.Of(one, isThis: index == 0))],
            Embedded = storage.Disk,
            Sessions = count,
            Listing = names?.Report,
            Users = users,
            Passwords = ReadPasswords(),
            Ports = ReadPorts(),
            Move = move.IsShown ? move : null,
            Warnings = warnings,
            Refusals = RefusalView.ReadRecent(service.Refusals, service.Time),
        };
    }

    /// <summary>Does no input or output.</summary>
    public (ClientReport Full, ClientReport Public) ReadForProxies()
    {
        var users = watch.Read();
        var findings = FindClientFailures().ToList();
        var passwords = ReadPasswords();
        return (
            new(users, findings.ConvertAll(finding => finding.Text)) { Passwords = passwords },
            new(ProxiedUsers.Anonymize(users), [.. findings.Select(finding => finding.PublicText).OfType<string>()])
            {
                Passwords = passwords.ConvertAll(usage => usage with { LastClient = null }),
            }
        );
    }

    /// <summary>Why requests of this instance's own clients fail. Does no input or output.</summary>
    public IEnumerable<Finding> FindClientFailures() =>
        StorageFindings
            .OfLastChecks(health.WriteProblem, canaries())
            .Concat(FindRefusedClients())
            .Where(finding => finding.Impact == Impact.ClientsFail);

    private IEnumerable<Finding> FindRefusedClients() =>
        ClientFindings
            .Of(findLockout(), service.Refusals.ReadRecurring())
            .Concat(ClientFindings.OfQueues(service.Refusals.Queues.Read()))
            .Concat(ClientFindings.OfLockedOut(watch.Applications.ListLockedOut()))
            .Concat(ClientFindings.OfReusedIds(service.Tombstones.Reuse.ReadShare(service.Store.NowMs)));
}
