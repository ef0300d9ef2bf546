using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Cassandra;
using Holdfast.Embedded;
using Holdfast.Health;
using Holdfast.Http;
using Holdfast.Maintenance;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>
/// GET /: a page with the status, the last hour and the last events. Other paths return its data as JSON. POST /admin/pool takes this
/// instance out of use, or back.
/// </summary>
internal static class StatusEndpoints
{
    public const string StatusPath = "/admin/status";
    public const string RequestsPath = "/admin/requests";
    public const string PoolPath = "/admin/pool";

    public static IEnumerable<AdminEndpoint> Create(
        Func<InstanceView> instance, StatusHistory history, RecentEvents events, Func<RequestReport> requests, Depooling depooling,
        Func<CanaryReport> canaries, TimeProvider time, ILogger logger) =>
    [
        new("GET", StatusPath, async (context, store) =>
            await AdminHttp.AnswerAsync(
                context, await ReadAsync(instance(), store, canaries(), time, context.RequestAborted),
                AdminJson.Default.StatusView)),
        new("GET", "/", async (context, _) =>
        {
            context.Response.ContentType = "text/html; charset=utf-8";
            context.Response.Headers.CacheControl = "no-store";
            context.Response.Headers.ContentSecurityPolicy =
                "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; frame-ancestors 'none'";
            await using var page = typeof(StatusEndpoints).Assembly.GetManifestResourceStream("Holdfast.Admin.status.html")!;
            await page.CopyToAsync(context.Response.Body, context.RequestAborted);
        }),
        new("GET", "/admin/history", (context, _) => AdminHttp.AnswerAsync(context, history.Read(), AdminJson.Default.IReadOnlyListHistoryStep)),
        new("GET", "/admin/events", (context, _) => AdminHttp.AnswerAsync(context, events.Read(), AdminJson.Default.IReadOnlyListRecentEvent)),
        new("GET", RequestsPath, (context, _) => AdminHttp.AnswerAsync(context, requests(), AdminJson.Default.RequestReport)),
        new("POST", PoolPath, async (context, _) =>
        {
            if (await AdminHttp.ReadAsync(context, AdminJson.Default.PoolRequest, """{"depooled": "network maintenance"} or {"depooled": null}""") is { } request)
            {
                var problem = depooling.Set(request.Depooled is { } reason ? new Depooled(reason, time.GetUtcNow()) : null);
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

    private static async Task<StatusView> ReadAsync(
        InstanceView instance, ISessionStore store, CanaryReport canaries, TimeProvider time, CancellationToken cancellation)
    {
        var storage = await store.CheckHealthAsync(cancellation);
        if (store is CassandraSessionStore cassandra)
        {
            return new StatusFindings(cassandra.Cluster.WriteProblem, cassandra.Warnings, canaries)
                .AddTo(await ReadAsync(instance, cassandra, storage, time, cancellation));
        }

        var embedded = store as EmbeddedSessionStore;
        var (health, summary) =
            storage.IsHealthy ? (StatusHealth.Healthy, "All sessions are served.")
            : storage.CanRead ? (StatusHealth.Degraded, $"Sessions can be read, but not written: {storage.Reason}.")
            : (StatusHealth.Unavailable, $"No session is served: {storage.Reason}.");
        StatusView status = new(health, summary, false, instance)
        {
            Embedded = embedded is null || health == StatusHealth.Unavailable ? null
                : new(embedded.FreeBytes, embedded.SizeBytes, await ReadLastBackupAsync(embedded, cancellation), storage.IsHealthy),
        };
        return new StatusFindings(WriteProblem: null, Warnings: [], canaries).AddTo(status);
    }

    private static async Task<StatusView> ReadAsync(
        InstanceView instance, CassandraSessionStore store, StoreHealth storage, TimeProvider time, CancellationToken cancellation)
    {
        HostStops stops = new(store, time);
        var (cluster, lost) = (store.Cluster, store.Cluster.ReplicaSetsWithoutQuorum);
        var (health, summary) =
            !storage.IsHealthy ? (StatusHealth.Unavailable, $"No session is served: {storage.Reason}.")
            : lost > 0 ? (StatusHealth.Unavailable, $"Some sessions are not served: {lost} replica sets have no quorum.")
            : cluster.DataCenterInUse != cluster.LocalDataCenter
                ? (StatusHealth.Degraded, $"All sessions are served, but by data centre {cluster.DataCenterInUse}: {cluster.LocalDataCenter} is lost.")
            : await stops.AskAsync(host: null, claim: false, cancellation) is { Verdict: not StopVerdict.Yes } no
                ? (StatusHealth.Degraded, $"All sessions are served, but no host may go down: {no.Reason}")
            : (StatusHealth.Healthy, "All sessions are served, and one host may go down.");
        return new(health, summary, health == StatusHealth.Healthy, instance)
        {
            DataCenter = cluster.LocalDataCenter,
            Hosts = [.. stops.Hosts().Select(host => new HostView(host.Address, host.State.ToString(), host.Since, host.Reason))],
        };
    }

    private static async Task<DateTimeOffset?> ReadLastBackupAsync(EmbeddedSessionStore store, CancellationToken cancellation)
    {
        using var value = (await store.GetAsync(InternalKeys.LastBackup, cancellation)).Value;
        return value is not null && DateTimeOffset.TryParse(Encoding.UTF8.GetString(value.Copy()), CultureInfo.InvariantCulture, out var backup) ? backup : null;
    }
}

[JsonConverter(typeof(JsonStringEnumConverter<StatusHealth>))]
internal enum StatusHealth
{
    /// <summary>All sessions are served. With Cassandra, one host may go down.</summary>
    [JsonStringEnumMemberName("healthy")]
    Healthy,

    /// <summary>Sessions can be read, but no host may go down, or writes fail or can be lost.</summary>
    [JsonStringEnumMemberName("degraded")]
    Degraded,

    [JsonStringEnumMemberName("unavailable")]
    Unavailable,
}

/// <param name="Summary">The state and its cause, in one sentence.</param>
/// <param name="MayHostStop">Whether one Cassandra host may go down.</param>
internal sealed record StatusView(StatusHealth Health, string Summary, bool MayHostStop, InstanceView Instance)
{
    /// <summary>The local data centre; null with the embedded store.</summary>
    public string? DataCenter { get; init; }

    public IReadOnlyList<HostView> Hosts { get; init; } = [];

    public EmbeddedView? Embedded { get; init; }

    /// <summary>What can lose sessions or undo logouts, checks that could not run, and failing canaries.</summary>
    /// <remarks>A server of an older version sends none.</remarks>
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];
}

internal sealed record HostView(string Address, string State, DateTimeOffset? Since, string? Reason);

/// <param name="Address">Where it serves sessions.</param>
/// <param name="IsInUse">Whether it asks for requests.</param>
/// <param name="Depooled">The reason of an operator who took it out of use; null otherwise.</param>
internal sealed record InstanceView(string Address, string Version, DateTimeOffset Started, bool IsInUse, Depooled? Depooled);

internal sealed record EmbeddedView(long FreeBytes, long SizeBytes, DateTimeOffset? LastBackup, bool TakesWrites);

/// <param name="Depooled">The reason to take the instance out of use; null takes it back.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record PoolRequest([property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Depooled);

/// <param name="NotKept">Why a restart will undo the command; null if it will not.</param>
internal sealed record PoolAnswer(string? NotKept);
