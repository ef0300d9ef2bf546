using System.Text.Json.Serialization;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Protocols.Http;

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

    public static IReadOnlyList<AdminEndpoint> Create(IEngine engine) =>
    [
        new("GET", Path, With(engine, () => engine.Capabilities.Coordinators, ShowAsync)),
        new("POST", DrainPath, With(engine, () => engine.Capabilities.Coordinators, DrainAsync)),
        new("POST", UndrainPath, With(engine, () => engine.Capabilities.Coordinators, UndrainAsync)),
        new("POST", ModePath, With(engine, () => engine.Capabilities.Coordinators, SetModeAsync)),
        new("POST", StopPath, With(engine, () => engine.Capabilities.HostStops, AnswerStopAsync)),
    ];

    private static RequestDelegate With<TFeature>(IEngine engine, Func<TFeature?> find, Func<HttpContext, TFeature, Task> act)
        where TFeature : class => context =>
        {
            if (find() is { } feature)
            {
                return act(context, feature);
            }

            var name = char.ToUpperInvariant(engine.Name[0]) + engine.Name[1..];
            var refusal = AdminError.NotImplemented($"{name} has no coordinators. Check storage.engine.");
            return AdminHttp.RefuseAsync(context, refusal);
        };

    private static Task ShowAsync(HttpContext context, ICoordinators coordinators) =>
        AdminHttp.AnswerAsync(context, coordinators.Read(), AdminJson.Default.ClusterView);

    private static async Task DrainAsync(HttpContext context, ICoordinators coordinators)
    {
        if (await AdminHttp.ReadAsync(context, AdminJson.Default.CoordinatorRequest, AddressExample) is not { } request)
        {
            return;
        }

        var answer = await DecideAsync(coordinators.DrainAsync, request.Address, context.RequestAborted);
        await (answer.Verdict == StopVerdict.Yes
            ? ShowAsync(context, coordinators)
            : AdminHttp.RefuseAsync(
                context, new("Conflict", StatusCodes.Status409Conflict, $"{request.Address} is not drained: {answer.Reason}")));
    }

    private static async Task UndrainAsync(HttpContext context, ICoordinators coordinators)
    {
        if (await AdminHttp.ReadAsync(context, AdminJson.Default.CoordinatorRequest, AddressExample) is not { } request)
        {
            return;
        }

        var answer = await coordinators.UndrainAsync(request.Address, context.RequestAborted);
        await (answer.Verdict switch
        {
            StopVerdict.Yes => ShowAsync(context, coordinators),
            StopVerdict.No => AdminHttp.RefuseAsync(
                context, new("Not found", StatusCodes.Status404NotFound, $"No coordinator or data centre has this name; GET {Path} lists them.")),
            _ => AdminHttp.RefuseAsync(
                context, new("Conflict", StatusCodes.Status409Conflict, $"{request.Address} does not count as repaired: {answer.Reason}")),
        });
    }

    private static async Task SetModeAsync(HttpContext context, ICoordinators coordinators)
    {
        const string Example = """{"mode": "act"} or {"mode": "observe"}""";
        if (await AdminHttp.ReadAsync(context, AdminJson.Default.HealthModeRequest, Example) is { } request)
        {
            coordinators.SetMode(request.Mode);
            await ShowAsync(context, coordinators);
        }
    }

    private static async Task AnswerStopAsync(HttpContext context, IHostStops stops)
    {
        if (await AdminHttp.ReadAsync(context, AdminJson.Default.StopRequest, """{"host": "10.0.0.1"}""") is { } request)
        {
            var answer = await DecideAsync(
                request.Withdraw ? stops.WithdrawAsync : stops.ClearAsync, request.Host, context.RequestAborted);
            await AdminHttp.AnswerAsync(context, answer, AdminJson.Default.StopAnswer);
        }
    }

    private static async Task<StopAnswer> DecideAsync(
        Func<string, CancellationToken, Task<StopAnswer>> decide, string host, CancellationToken cancellation)
    {
        await s_deciding.WaitAsync(cancellation);
        try
        {
            return await decide(host, cancellation);
        }
        finally
        {
            s_deciding.Release();
        }
    }
}

/// <summary>Selects a coordinator by its address, with or without the port.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record CoordinatorRequest([property: JsonRequired] string Address);

/// <summary>Asks whether a host may stop, or withdraws its clearance.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record StopRequest([property: JsonRequired] string Host, bool Withdraw = false);

/// <summary>Turns ejections on or off.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record HealthModeRequest([property: JsonRequired] HealthMode Mode);
