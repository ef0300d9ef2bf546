using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Engines.Features;
using Holdfast.Health;
using Holdfast.Move;
using Holdfast.Telemetry;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>The admin endpoints, one in each row. The server and the commands both use these rows.</summary>
/// <remarks>A GET changes nothing, and works on the admin port too. A POST needs the Unix socket, or a token.</remarks>
internal static class AdminApi
{
    public const string ForceQuery = "?force=true";

    /// <summary>The endpoints below this path check a token themselves, and so work on the admin port too.</summary>
    public const string ForTokens = "/admin/users/";

    private const string AddressExample = """{"address": "10.0.0.1"}""";

    /// <summary>A step of a move may wait for other instances, or delete a large copy.</summary>
    private static readonly TimeSpan s_moveStep = TimeSpan.FromMinutes(10);

    /// <summary>For work that takes as long as the storage does. Each storage has its own timeouts.</summary>
    private static readonly TimeSpan s_endless = Timeout.InfiniteTimeSpan;

    public static readonly AdminCall<StatusView> Status = new("GET", "/admin/status");
    public static readonly AdminCall<ProxyStatus> ProxyStatus = new("GET", "/proxy/status");
    public static readonly AdminCall<RequestReport> Requests = new("GET", "/admin/requests");
    public static readonly AdminCall<Report> Tables = new("GET", "/admin/tables");
    public static readonly AdminCall<IReadOnlyList<HistoryStep>> History = new("GET", "/admin/history");
    public static readonly AdminCall<IReadOnlyList<HistoryStep>> RecentHistory = new("GET", "/admin/history/recent");
    public static readonly AdminCall<IReadOnlyList<RecentEvent>> Events = new("GET", "/admin/events");

    public static readonly AdminCall<SessionCount> CountSessions = new("GET", "/admin/sessions");

    /// <summary>It changes nothing, but needs the Unix socket because it confirms a guessed key.</summary>
    public static readonly AdminCall<WhyRequest, SessionStory> Why = new("/admin/sessions/why", """{"key": "KEY OR COOKIE"}""")
    {
        IfStorageFails = "nothing is known of the session. See 'holdfast status'.",
    };

    public static readonly AdminCall<EndRequest, EndStep> End = new(
        "/admin/sessions/end",
        """{"prefix": "sess:", "ends": false}"""
    )
    {
        Timeout = s_endless,
        IfStorageFails = "sessions may be left. Run the command again.",
    };

    public static readonly AdminCall<WhyRequest, SessionStory> PageWhy = new($"{ForTokens}why", """{"user": "17"}""")
    {
        IfStorageFails = "nothing is known of the user.",
    };

    public static readonly AdminCall<WhyRequest, EndStep> PageEnd = new($"{ForTokens}end", """{"user": "17"}""")
    {
        IfStorageFails = "sessions may be left. Try again.",
    };

    public static readonly AdminCall<EndAllRequest, EndAllRequest> EndAll = new(
        "/admin/sessions/end-all",
        """{"database": 1}, or {"database": null} for all"""
    )
    {
        Timeout = s_endless,
    };

    public static readonly AdminCall<ExpireUnlistedRequest, ChangedKeys> ExpireUnlisted = new(
        "/admin/sessions/expire-unlisted",
        """{"seconds": 86400}"""
    )
    {
        Timeout = s_endless,
    };

    public static readonly AdminCall<DropLockedRequest, ChangedKeys> DropLocked = new(
        "/admin/sessions/drop-locked",
        """{"preview": true}"""
    )
    {
        Timeout = s_endless,
        IfStorageFails = "locked keys may be left. Run the command again.",
    };

    public static readonly AdminCall<MoveView> Move = new("GET", "/admin/move");
    public static readonly AdminCall<MoveView> FinishMove = new("POST", "/admin/move/finish") { Timeout = s_moveStep };
    public static readonly AdminCall<MoveView> AbandonMove = new("POST", "/admin/move/abandon") { Timeout = s_moveStep };
    public static readonly AdminCall<MoveOutRequest, MoveView> MoveOut = new("/admin/move/out", """{"url": "redis://new:6379"}""")
    {
        Timeout = s_moveStep,
    };

    public static readonly AdminCall<ClusterView> Coordinators = new("GET", "/admin/coordinators");
    public static readonly AdminCall<CoordinatorRequest, ClusterView> Drain = new("/admin/coordinators/drain", AddressExample);
    public static readonly AdminCall<CoordinatorRequest, ClusterView> Undrain = new(
        "/admin/coordinators/undrain",
        AddressExample
    );
    public static readonly AdminCall<HealthModeRequest, ClusterView> SetHealthMode = new(
        "/admin/health-mode",
        """{"mode": "act"} or {"mode": "observe"}"""
    );

    public static readonly AdminCall<StopRequest, StopAnswer> OkToStop = new("/admin/ok-to-stop", """{"host": "10.0.0.1"}""");
    public static readonly AdminCall<AcceptedStorage> AcceptStorage = new("POST", "/admin/storage/accept");
    public static readonly AdminCall<PoolRequest, PoolAnswer> Pool = new(
        "/admin/pool",
        """{"depooled": "network maintenance"} or {"depooled": null}"""
    );

    public static readonly AdminCall<BackupRequest, BackupRequest> Backup = new(
        "/admin/backup",
        """{"directory": "/an/absolute/path"}"""
    )
    {
        Timeout = s_endless,
    };
}

/// <summary>The JSON format of the requests and answers. Each type of a row needs a line here.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    GenerationMode = JsonSourceGenerationMode.Metadata, // a second, faster writer of each type would only enlarge the native program
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(AcceptedStorage))]
[JsonSerializable(typeof(AdminProblem))]
[JsonSerializable(typeof(BackupRequest))]
[JsonSerializable(typeof(ChangedKeys))]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(CoordinatorRequest))]
[JsonSerializable(typeof(DropLockedRequest))]
[JsonSerializable(typeof(EndAllRequest))]
[JsonSerializable(typeof(EndRequest))]
[JsonSerializable(typeof(EndStep))]
[JsonSerializable(typeof(ExpireUnlistedRequest))]
[JsonSerializable(typeof(HealthModeRequest))]
[JsonSerializable(typeof(IReadOnlyList<HistoryStep>))]
[JsonSerializable(typeof(IReadOnlyList<RecentEvent>))]
[JsonSerializable(typeof(MoveOutRequest))]
[JsonSerializable(typeof(MoveView))]
[JsonSerializable(typeof(PoolAnswer))]
[JsonSerializable(typeof(PoolRequest))]
[JsonSerializable(typeof(ProxyStatus))]
[JsonSerializable(typeof(Report))]
[JsonSerializable(typeof(RequestReport))]
[JsonSerializable(typeof(SessionCount))]
[JsonSerializable(typeof(SessionStory))]
[JsonSerializable(typeof(StatusView))]
[JsonSerializable(typeof(StopAnswer))]
[JsonSerializable(typeof(StopRequest))]
[JsonSerializable(typeof(WhyRequest))]
internal sealed partial class AdminJson : JsonSerializerContext
{
    public static JsonTypeInfo<T> Of<T>() => Default.Options.GetTypeInfo<T>();
}
