using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cassandra;
using Holdfast.Configuration;
using Holdfast.Cql;
using Holdfast.Cql.Health;
using Holdfast.Http;
using Holdfast.Maintenance;
using Holdfast.Sessions;

namespace Holdfast.Admin;

/// <summary>Endpoints that list the coordinators, clear one to stop, drain or undrain one, and turn ejections on or off.</summary>
internal static class CoordinatorEndpoints
{
    public const string Path = "/admin/coordinators";
    public const string DrainPath = "/admin/coordinators/drain";
    public const string UndrainPath = "/admin/coordinators/undrain";
    public const string ModePath = "/admin/health-mode";
    public const string StopPath = "/admin/ok-to-stop";

    private const string AddressExample = """{"address": "10.0.0.1"}""";

    /// <summary>One decision at a time. Otherwise two operators could take out two hosts at once.</summary>
    private static readonly SemaphoreSlim s_deciding = new(1);

    public static IReadOnlyList<AdminEndpoint> Create(TimeProvider time) =>
    [
        new("GET", Path, (context, store) => WithCluster(context, store, sessions => ShowAsync(context, sessions.Cluster, time))),
        Post(DrainPath, AdminJson.Default.CoordinatorRequest, AddressExample, async (context, store, request) =>
        {
            var answer = await DecideAsync(store, time, async stops =>
                await stops.AskAsync(request.Address, claim: false, context.RequestAborted) is { Verdict: not StopVerdict.Yes } no ? no
                : store.Cluster.Drain(request.Address) ? new(StopVerdict.Yes, "") : new(StopVerdict.No, "no coordinator has this address."), context.RequestAborted);
            await (answer.Verdict == StopVerdict.Yes
                ? ShowAsync(context, store.Cluster, time)
                : AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, $"{request.Address} is not drained: {answer.Reason}")));
        }),
        Post(UndrainPath, AdminJson.Default.CoordinatorRequest, AddressExample, (context, store, request) => store.Cluster.Undrain(request.Address)
            ? ShowAsync(context, store.Cluster, time)
            : AdminHttp.RefuseAsync(context, new("Not found", StatusCodes.Status404NotFound, $"No coordinator has this address; GET {Path} lists them."))),
        Post(ModePath, AdminJson.Default.HealthModeRequest, """{"mode": "act"} or {"mode": "observe"}""", (context, store, request) =>
        {
            store.Cluster.Observe = request.Mode == HealthMode.Observe;
            return ShowAsync(context, store.Cluster, time);
        }),
        Post(StopPath, AdminJson.Default.StopRequest, """{"host": "10.0.0.1"}""", async (context, store, request) =>
        {
            var answer = await DecideAsync(store, time, stops => request.Withdraw
                ? stops.WithdrawAsync(request.Host, context.RequestAborted)
                : stops.AskAsync(request.Host, claim: true, context.RequestAborted), context.RequestAborted);
            await AdminHttp.AnswerAsync(context, answer, AdminJson.Default.StopAnswer);
        }),
    ];

    private static AdminEndpoint Post<T>(string path, JsonTypeInfo<T> type, string example, Func<HttpContext, CassandraSessionStore, T, Task> act)
        where T : class => new("POST", path, (context, store) => WithCluster(context, store, async sessions =>
        {
            if (await AdminHttp.ReadAsync(context, type, example) is { } request)
            {
                await act(context, sessions, request);
            }
        }));

    private static Task WithCluster(HttpContext context, ISessionStore store, Func<CassandraSessionStore, Task> act) =>
        store is CassandraSessionStore sessions ? act(sessions)
        : AdminHttp.RefuseAsync(context, new(
            "Not implemented", StatusCodes.Status501NotImplemented, "The embedded store has no coordinators; storage.engine is not cassandra."));

    private static async Task<StopAnswer> DecideAsync(
        CassandraSessionStore store, TimeProvider time, Func<HostStops, Task<StopAnswer>> decide, CancellationToken cancellation)
    {
        await s_deciding.WaitAsync(cancellation);
        try
        {
            return await decide(new HostStops(store, time));
        }
        finally
        {
            s_deciding.Release();
        }
    }

    private static Task ShowAsync(HttpContext context, CqlCluster cluster, TimeProvider time)
    {
        var now = time.GetUtcNow();
        var all = cluster.Coordinators();
        var names = all.ToDictionary(coordinator => coordinator.Host, coordinator => coordinator.Address);
        return AdminHttp.AnswerAsync(
            context,
            new ClusterView(
                cluster.LocalDataCenter,
                cluster.DataCenterInUse,
                cluster.Topology?.DataCenters ?? [],
                cluster.Observe ? HealthMode.Observe : HealthMode.Act,
                cluster.CanServe,
                cluster.ClockOffset?.TotalSeconds,
                [.. all.OrderBy(one => one.Address, StringComparer.Ordinal).Select(one => View(one, now, id => names.GetValueOrDefault(id) ?? id.ToString()))]),
            AdminJson.Default.ClusterView);
    }

    private static CoordinatorView View(CoordinatorStatus coordinator, DateTimeOffset now, Func<HostId, string> nameOf) => new(
        coordinator.Host.ToString(),
        coordinator.Address,
        coordinator.DataCenter,
        coordinator.Rack,
        coordinator.ReleaseVersion,
        coordinator.State.ToString(),
        now - coordinator.StateFor,
        coordinator.LastTransition?.Reason.ToString(),
        coordinator.LastTransition?.Evidence is { } evidence
            ? new(evidence.Level.ToString(), evidence.Required, evidence.Alive, evidence.ContradictedBy is { } by ? nameOf(by) : null,
                evidence.Count, evidence.Within.TotalSeconds)
            : null,
        coordinator.Weight,
        coordinator.Latency.TotalSeconds,
        coordinator.InFlight,
        coordinator.Orphans,
        coordinator.Served,
        coordinator.Failed,
        coordinator.ServedAsLastResort,
        coordinator.FailedAsLastResort,
        coordinator is { LastContradiction: { } last, ContradictedFor: { } ago }
            ? new(now - ago, last.Kind.ToString(), last.Level.ToString(), last.Required, last.Alive, nameOf(last.By))
            : null,
        coordinator.State == CoordinatorState.Up ? null : coordinator.Trouble);
}

internal sealed record ClusterView(
    string? LocalDataCenter,
    string? DataCenterInUse,
    IReadOnlyList<string> DataCenters,
    HealthMode Mode,
    bool Serves,
    double? ClockOffsetSeconds,
    IReadOnlyList<CoordinatorView> Coordinators);

/// <summary>One coordinator: the state, the reason and evidence for the last change, and the current traffic.</summary>
internal sealed record CoordinatorView(
    string Host,
    string Address,
    string DataCenter,
    string Rack,
    string Version,
    string State,
    DateTimeOffset? Since,
    string? Reason,
    EvidenceView? Evidence,
    double Weight,
    double LatencySeconds,
    int InFlight,
    int Orphans,
    long Served,
    long Failed,
    long ServedAsLastResort,
    long FailedAsLastResort,
    ContradictionView? LastContradiction,
    string? Trouble);

internal sealed record EvidenceView(string Level, int Required, int Alive, string? ContradictedBy, int Count, double WithinSeconds);

/// <summary>The last request that failed on this coordinator and then succeeded on another one.</summary>
internal sealed record ContradictionView(DateTimeOffset At, string Kind, string Level, int Required, int Alive, string By);

/// <summary>Selects a coordinator by its address, with or without the port.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record CoordinatorRequest([property: JsonRequired] string Address);

/// <summary>Asks whether a host may stop, or withdraws its clearance.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record StopRequest([property: JsonRequired] string Host, bool Withdraw = false);

/// <summary>Turns ejections on or off.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record HealthModeRequest([property: JsonRequired] HealthMode Mode);
