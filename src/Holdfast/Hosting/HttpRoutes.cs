using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>Connects the paths of HTTP with the parts of an <see cref="Instance"/>.</summary>
internal sealed class HttpRoutes(Front front, Instance instance)
{
    /// <param name="ofEngine">Further endpoints of the admin listener.</param>
    public HttpRouter CreateRouter(IEnumerable<AdminEndpoint> ofEngine) =>
        new(
            front.Options.Service,
            front.Options.Admin.Only,
            instance.Doors.Http,
            ListOperatorPaths(),
            Guard(ofEngine.Concat(ListStatusEndpoints()).Concat(ListActions())),
            front.Listeners.IsAdmin,
            instance.Doors.Sessions.Refusals,
            front.Logger
        );

    private Dictionary<string, RequestDelegate> ListOperatorPaths()
    {
        ServiceEndpoints service = new(front.Options, instance.Health, instance.Peers, front.Depooling, front.Listeners.IsAdmin);
        var scrape = ScrapeEndpoint.Create(front.Host.Services, front.Listeners.IsAdmin);
        return new()
        {
            ["/healthz"] = service.HealthAsync,
            ["/readyz"] = service.ReadyAsync,
            ["/metrics"] = SessionMetrics.CountBefore(scrape, instance.Counter),
            ["/openapi"] = service.DescriptionAsync,
            ["/openapi.json"] = service.DescriptionAsJsonAsync,
        };
    }

    private IEnumerable<AdminEndpoint> Guard(IEnumerable<AdminEndpoint> endpoints)
    {
        var port = front.Listeners.HttpAddress?.Port ?? front.Options.Service.ListenPort;
        InstanceGuard rightInstance = new(front.Address, port, front.Engine.Capabilities.DataFolder?.Folder);
        AdminGuard rightCaller = new(front.Options.Admin.ListenAddress, KestrelConfiguration.IsAdminSocket);
        return endpoints.Select(rightInstance.Protect).Select(rightCaller.Protect);
    }

    private IEnumerable<AdminEndpoint> ListStatusEndpoints()
    {
        var folder = front.Engine.Capabilities.DataFolder?.Folder;
        List<Finding> ofStart =
        [
            .. FolderFindings.Read(folder),
            .. instance.Secrets is null ? [] : SecretFindings.OfFiles(front.Options, folder),
        ];
        StatusReader reader = new(
            front.Engine,
            instance.Doors.Sessions,
            instance.Users,
            instance.Health,
            instance.Counter,
            instance.Mover,
            instance.Peers,
            instance.Names,
            instance.Clients
        )
        {
            NamesPreviousKey = front.Options.PreviousListingKeyFile is not null,
            Secrets = instance.Secrets,
            ReadPorts = front.Listeners.ReadUsage,
            FindConfigurationProblems = () =>
                front
                    .Files.Findings.Concat(AccessFindings.Of(front.Access is { AdmitsNobody: true }, front.Options))
                    .Concat(ofStart),
        };
        return StatusEndpoints.Create(reader, DescribeInstance, DescribeRequests, front.Depooling, front.Time, front.Logger);
    }

    private IEnumerable<AdminEndpoint> ListActions()
    {
        var (sessions, mover) = (instance.Doors.Sessions, instance.Mover);
        var restored = front.Engine.Capabilities.RestoredStorage;
        return
        [
            .. SessionsEndpoints.Create(sessions, instance.Users, instance.Counter, mover, restored),
            .. MoveEndpoints.Create(mover),
            AcceptStorageEndpoint.Create(instance.Store, restored, sessions.Logger),
            DropLockedEndpoint.Create(
                sessions,
                instance.Secrets,
                StorageSecret.Read(front.Options.SecretFile, dataFolder: null).Problem
            ),
            ExpireUnlistedEndpoint.Create(
                sessions,
                () => (mover.SwitchedOut.IsCompleted ? instance.Store : mover.Store).Capabilities,
                instance.Names
            ),
            .. PageEndpoints.Create(StatusEndpoints.StatusPath, instance.History, front.Host.Events),
        ];
    }

    private InstanceView DescribeInstance() =>
        new(front.Address.ToString(), BuildInfo.Version, front.Started, instance.Health.IsInUse, front.Depooling.Current)
        {
            Machine = Environment.MachineName,
            Listeners =
            [
                .. front.Listeners.HttpAddresses.Select(http => http.ToString()),
                .. front.Listeners.Redis.Addresses.Select(redis => redis.OriginalString),
            ],
            LeftPool = instance.Health.LeftPool,
            WaitingCommands = instance.Doors.Sessions.Waits.Waiting,
        };

    private RequestReport DescribeRequests()
    {
        var doors = instance.Doors;
        return new((front.Time.GetUtcNow() - front.Started).TotalSeconds, doors.Metrics.ReadCounts())
        {
            Writers = doors.Sessions.Writers.Read(),
            Prefixes = doors.Sessions.Prefixes.ReadRecent(),
            Commands = doors.RedisServer.Metrics.ReadCounts(),
            HttpRequests = doors.Metrics.ReadHttpCounts(),
        };
    }
}
