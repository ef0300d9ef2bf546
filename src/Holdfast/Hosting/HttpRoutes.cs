using Holdfast.Access;
using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>Connects the paths of HTTP with the parts of an <see cref="Instance"/>.</summary>
internal sealed class HttpRoutes(Front front, Instance instance)
{
    /// <param name="more">Further endpoints of the admin listener.</param>
    public HttpRouter CreateRouter(IEnumerable<AdminEndpoint> more) =>
        new(
            front.Options.Service,
            front.Options.Admin.Only,
            instance.Doors.Http,
            ListOperatorPaths(),
            Guard(more.Concat(ListAdminEndpoints())),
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
            ["/healthz"] = CreateInstanceGuard().Protect(service.HealthAsync),
            ["/readyz"] = service.ReadyAsync,
            ["/metrics"] = SessionMetrics.CountBefore(scrape, instance.Counter),
            ["/openapi"] = service.DescriptionAsync,
            ["/openapi.json"] = service.DescriptionAsJsonAsync,
        };
    }

    private InstanceGuard CreateInstanceGuard()
    {
        var port = front.Listeners.HttpAddress?.Port ?? front.Options.Service.ListenPort;
        return new(front.Address, port, front.Engine.Capabilities.DataFolder?.Folder);
    }

    private IEnumerable<AdminEndpoint> Guard(IEnumerable<AdminEndpoint> endpoints)
    {
        var rightInstance = CreateInstanceGuard();
        AdminGuard rightCaller = new(front.Options.Admin.ListenAddress, KestrelConfiguration.IsAdminSocket);
        return endpoints.Select(one => rightCaller.Protect(one with { HandleAsync = rightInstance.Protect(one.HandleAsync) }));
    }

    private StatusReader CreateStatusReader()
    {
        var folder = front.Engine.Capabilities.DataFolder?.Folder;
        List<Finding> ofStart =
        [
            .. FolderFindings.Read(folder),
            .. instance.Secrets is null ? [] : SecretFindings.OfFiles(front.Options, folder),
        ];
        return new(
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
    }

    /// <summary>Gives each row of <see cref="AdminApi"/> its method.</summary>
    private IEnumerable<AdminEndpoint> ListAdminEndpoints()
    {
        var (sessions, users, mover) = (instance.Doors.Sessions, instance.Users, instance.Mover);
        var (status, restored) = (CreateStatusReader(), front.Engine.Capabilities.RestoredStorage);
        var secretProblem = StorageSecret.Read(front.Options.SecretFile, dataFolder: null).Problem;
        KeyEndpoints keys = new(sessions, instance.Names, instance.Secrets, secretProblem);
        MaintenanceEndpoints maintenance = new(front.Depooling, front.Time, front.Logger);
        MoveEndpoints move = new(mover);
        WhyEndpoint why = new(sessions, users);
        return
        [
            AdminApi.Status.Serve(request => status.ReadAsync(DescribeInstance(), request.HttpContext.RequestAborted)),
            AdminApi.Requests.Serve(DescribeRequests),
            AdminApi.CountSessions.Serve(_ => instance.Counter.CountAsync()),
            AdminApi.Why.Serve((request, token) => why.TellAsync(request, mayUse: static _ => true, token)),
            AdminApi.End.Serve((request, token) => EndAsync(request, mayUse: static _ => true, token)),
            .. new UserPageEndpoints(front.Access, why, EndAsync, front.Time, front.Logger).Create(),
            AdminApi.EndAll.Serve(request => new EndAllEndpoint(sessions, restored).EndAllAsync(request, mover.Describe())),
            AdminApi.ExpireUnlisted.Serve(request =>
                keys.ExpireUnlistedAsync(request, (mover.SwitchedOut.IsCompleted ? instance.Store : mover.Store).Capabilities)
            ),
            AdminApi.DropLocked.Serve(keys.DropLockedAsync),
            AdminApi.Move.Serve(mover.Describe),
            AdminApi.MoveOut.Serve(move.MoveOutAsync),
            AdminApi.FinishMove.Serve(move.FinishAsync),
            AdminApi.AbandonMove.Serve(_ => move.AbandonAsync()),
            AdminApi.Pool.Serve(maintenance.PoolAsync),
            AdminApi.AcceptStorage.Serve(_ => maintenance.AcceptStorageAsync(instance.Store, restored)),
            BackupEndpoint.Create(front.Engine),
            .. CoordinatorEndpoints.Create(front.Engine),
            .. PageEndpoints.Create(AdminApi.Status, instance.History, front.Host.Events, DescribeTables),
        ];

        Task<EndStep> EndAsync(EndRequest request, Func<byte[], bool> mayUse, CancellationToken token) =>
            new EndEndpoint(sessions, users, mover, request, token) { MayUse = mayUse }.RunAsync();
    }

    private Report DescribeTables()
    {
        var requests = DescribeRequests();
        List<Usage> usage = [.. instance.Clients.ReadPasswords(), .. front.Listeners.ReadUsage()];
        return new StatusReport(front.Time.GetUtcNow()).OfPage(requests.Prefixes, requests.Writers, usage);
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
