using System.Text.Json.Serialization;
using Holdfast.Access;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Move;
using Holdfast.Naming;
using Holdfast.Observing;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>The status and the requests as JSON. POST /admin/pool takes this instance out of use, or back.</summary>
internal static class StatusEndpoints
{
    public const string StatusPath = "/admin/status";
    public const string RequestsPath = "/admin/requests";
    public const string PoolPath = "/admin/pool";

    public static IEnumerable<AdminEndpoint> Create(
        StatusReader status, Func<InstanceView> instance, Func<RequestReport> requests,
        Depooling depooling, TimeProvider time, ILogger logger) =>
    [
        new("GET", StatusPath, async context =>
            await AdminHttp.AnswerAsync(context, await status.ReadAsync(instance(), context.RequestAborted), AdminJson.Default.StatusView)),
        new("GET", RequestsPath, context => AdminHttp.AnswerAsync(context, requests(), AdminJson.Default.RequestReport)),
        new("POST", PoolPath, async context =>
        {
            if (await AdminHttp.ReadAsync(context, AdminJson.Default.PoolRequest, """{"depooled": "network maintenance"} or {"depooled": null}""") is { } request)
            {
                var problem = await depooling.SetAsync(request.Depooled is { } reason ? new Depooled(reason, time.GetUtcNow()) : null);
                if (request.Depooled is { } why)
                {
                    logger.Depooled(why);
                }
                else
                {
                    logger.Pooled();
                }

                await AdminHttp.AnswerAsync(context, new PoolAnswer(problem), AdminJson.Default.PoolAnswer);
            }
        }),
    ];
}

/// <param name="Summary">The state and its cause, in one sentence.</param>
/// <param name="MayHostStop">Whether one host of the storage may go down.</param>
internal sealed record StatusView(StatusHealth Health, string Summary, bool MayHostStop, InstanceView Instance)
{
    /// <summary>The local data centre; null without Cassandra.</summary>
    public string? DataCenter { get; init; }

    /// <inheritdoc cref="EngineStatus.Copies"/>
    public string? Copies { get; init; }

    public IReadOnlyList<HostView> Hosts { get; init; } = [];

    /// <summary>All instances that share the storage, this one first. Empty on the embedded store.</summary>
    public IReadOnlyList<PeerView> Instances { get; init; } = [];

    public EmbeddedView? Embedded { get; init; }

    public SessionCount? Sessions { get; init; }

    /// <summary>Null without listing, and until the keys are counted.</summary>
    public ListingReport? Listing { get; init; }

    public UserReport? Users { get; init; }

    /// <summary>The lines of <c>redis.password_file</c>.</summary>
    public IReadOnlyList<Usage> Passwords { get; init; } = [];

    /// <summary>Each plain port with the TLS port beside it.</summary>
    public IReadOnlyList<Usage> Ports { get; init; } = [];

    /// <summary>Null without a move.</summary>
    public MoveView? Move { get; init; }

    /// <summary>All findings except that of the summary, the worst first.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>What this instance has refused lately, the latest first.</summary>
    public IReadOnlyList<RefusalView> Refusals { get; init; } = [];
}

/// <param name="Address">Where it serves sessions.</param>
/// <param name="IsInUse">Whether it asks for requests.</param>
/// <param name="Depooled">The reason of an operator who took it out of use; null otherwise.</param>
internal sealed record InstanceView(string Address, string Version, DateTimeOffset Started, bool IsInUse, Depooled? Depooled)
{
    /// <summary>The name of its machine.</summary>
    public string Machine { get; init; } = "";

    /// <summary>All addresses at which it serves sessions, that of HTTP first.</summary>
    public IReadOnlyList<string> Listeners { get; init; } = [];

    /// <summary>Why it has taken itself out of the pool; null while it has not.</summary>
    public string? LeftPool { get; init; }

    /// <summary>The Redis commands that wait for the storage.</summary>
    public int WaitingCommands { get; init; }
}

/// <param name="Depooled">The reason to take the instance out of use; null takes it back.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record PoolRequest([property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Depooled);

/// <param name="NotKept">Why a restart will undo the command; null if it will not.</param>
internal sealed record PoolAnswer(string? NotKept);
