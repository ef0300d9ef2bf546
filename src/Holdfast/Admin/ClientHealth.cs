using Holdfast.Access;
using Holdfast.Health;
using Holdfast.Limiting;
using Holdfast.Naming;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Transactions;
using Holdfast.Watching;

namespace Holdfast.Admin;

/// <summary>Knows how this instance's own clients fare, for the status, the peers and the proxies. It does no I/O. Thread-safe.</summary>
/// <param name="access">Null if everybody may do everything.</param>
/// <param name="canary">Null if the canaries are turned off.</param>
internal sealed class ClientHealth(
    SessionService service,
    UserWatch watch,
    ServiceHealth health,
    ConnectedClients clients,
    AccessControl? access,
    Canary? canary,
    Func<Lockout?> findLockout
)
{
    /// <summary>Null for a store that does not encrypt.</summary>
    public SecretUpkeep? Secrets { private get; init; }

    public CanaryReport Canaries => canary?.Report() ?? CanaryReport.None;

    public List<Usage> ReadPasswords() =>
        access?.ReadPasswordUsage(clients.WithMonitors.Select(client => client.Login.Credential)) ?? [];

    /// <summary>Returns a report for proxies that have logged in, and one without callers and addresses.</summary>
    public (ClientReport? Full, ClientReport? Public) ReadForProxies()
    {
        var users = watch.Read();
        var findings = FindFailures().ToList();
        var passwords = ReadPasswords();
        return (
            new(users, findings.ConvertAll(finding => finding.Text)) { Passwords = passwords },
            new(ProxiedUsers.Anonymize(users), [.. findings.Select(finding => finding.PublicText).OfType<string>()])
            {
                Passwords = passwords.ConvertAll(usage => usage with { LastClient = null }),
            }
        );
    }

    /// <summary>Why requests of this instance's own clients fail.</summary>
    public IEnumerable<Finding> FindFailures() =>
        StorageFindings
            .OfLastChecks(health.WriteProblem, Canaries)
            .Concat(FindRefused())
            .Concat(SecretFindings.Of(Secrets))
            .Where(finding => finding.Impact == Impact.ClientsFail);

    public IEnumerable<Finding> FindRefused() =>
        ClientFindings
            .Of(findLockout(), service.Refusals.ReadRecurring())
            .Concat(ClientFindings.OfWriters(service.Refusals.Writers.Read()))
            .Concat(ClientFindings.OfLockedOut(watch.Applications.ListLockedOut()))
            .Concat(ClientFindings.OfReusedIds(service.Tombstones.Reuse.ReadShare(service.Store.NowMs)));
}
