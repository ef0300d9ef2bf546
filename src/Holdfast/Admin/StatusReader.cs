using Holdfast.Access;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Move;
using Holdfast.Naming;
using Holdfast.Peers;
using Holdfast.Transactions;
using Holdfast.Watching;

namespace Holdfast.Admin;

/// <summary>Collects the findings of an instance, for its operator. Thread-safe.</summary>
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
    ClientHealth clients
)
{
    private readonly SharedReading<List<Finding>> _keyRings = new(
        () => KeyRingFindings.ReadAsync(service, sessions.ReadNow()),
        [],
        service.Time
    );

    /// <summary>Whether <c>listing.previous_key_file</c> is set.</summary>
    public required bool NamesPreviousKey { private get; init; }

    public required SecretUpkeep? Secrets { private get; init; }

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
                .. StorageFindings.Of(storage, clients.Canaries, instance.LeftPool),
                .. StorageFindings.OfMove(move, mover.Health, mover.RecentFailure),
                .. StorageFindings.OfHiddenDatabases(count, service.DatabaseCount),
                .. ListingFindings.Of(names?.Report, NamesPreviousKey),
                .. ClientFindings.OfUsers(users),
                .. clients.FindRefused(),
                .. PeerFindings.Of(instances),
                .. FindConfigurationProblems(),
                .. SecretFindings.Of(Secrets),
                .. Secrets is { IsSealing: true } ? [] : keyRings, // to read a ring gives it the secret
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
            UserIndex = UserIndexStatus.Describe(service.UserIndex, users.SessionKeys, service.Store.NowMs),
            Passwords = clients.ReadPasswords(),
            Ports = ReadPorts(),
            Move = move.IsShown ? move : null,
            Warnings = warnings,
            Refusals = RefusalView.ReadRecent(service.Refusals, service.Time),
        };
    }
}
