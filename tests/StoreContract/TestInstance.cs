using System.Diagnostics.Metrics;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Hosting;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Transactions;
using Holdfast.Watching;
using Microsoft.Extensions.Logging;

namespace Holdfast.Storage.Contract;

/// <summary>Builds the parts of an instance on any store, without listeners, moves and background tasks.</summary>
internal static class TestInstance
{
    public static ServiceHealth CreateHealth(
        IEntryStore store,
        TimeProvider time,
        ILogger logger,
        bool hasPeers = false,
        CancellationToken stopping = default
    )
    {
        StorageProbe probe = new(store, () => StoreHealth.Healthy, hasPeers, routed: null, time, logger, stopping);
        return new(requireBackend: false, new("no such file"), probe, logger);
    }

    public static SessionService CreateService(
        SessionServiceOptions options,
        IEntryStore store,
        ServiceHealth health,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger
    )
    {
        UserWatch users = new(store, options, () => health.LeftPool is not null, Roster.Alone, meters, time, logger);
        return new(options, store, health, Roster.Alone, users, oldBus: null, meters, time, logger);
    }

    public static Doors OpenDoors(
        HoldfastOptions options,
        IEntryStore store,
        ServiceHealth health,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger,
        AccessControl? access = null,
        Func<ListedIds>? readIds = null
    )
    {
        SelfReport report = new(store, health, readIds, readClients: () => default, time, logger, CancellationToken.None);
        var service = CreateService(options.Sessions, store, health, meters, time, logger);
        return new(options, service, clients: new(), access, health, report, backups: null, meters);
    }
}
