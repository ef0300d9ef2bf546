using System.Text.Json.Serialization;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Protocols.Http;

namespace Holdfast.Admin;

/// <summary>Clears a host of the storage to stop, drains or undrains a coordinator, and turns ejections on or off.</summary>
internal static class CoordinatorEndpoints
{
    /// <summary>One decision at a time. Otherwise two operators could take out two hosts at once.</summary>
    private static readonly SemaphoreSlim s_deciding = new(1);

    public static IEnumerable<AdminEndpoint> Create(IEngine engine)
    {
        var name = $"{char.ToUpperInvariant(engine.Name[0])}{engine.Name[1..]}";
        var missing = $"{name} has no coordinators. Check storage.engine.";
        var stop = engine.Capabilities.HostStops is { } stops
            ? AdminApi.OkToStop.Serve(
                (request, token) => DecideAsync(request.Withdraw ? stops.WithdrawAsync : stops.ClearAsync, request.Host, token)
            )
            : AdminApi.OkToStop.NotImplemented($"{name} has no hosts to stop. Check storage.engine.");
        if (engine.Capabilities.Coordinators is not { } coordinators)
        {
            AdminCall[] calls = [AdminApi.Coordinators, AdminApi.Drain, AdminApi.Undrain, AdminApi.SetHealthMode];
            return [stop, .. calls.Select(call => call.NotImplemented(missing))];
        }

        return
        [
            stop,
            AdminApi.Coordinators.Serve(coordinators.Read),
            AdminApi.Drain.Serve((request, token) => DrainAsync(coordinators, request.Address, token)),
            AdminApi.Undrain.Serve((request, token) => UndrainAsync(coordinators, request.Address, token)),
            AdminApi.SetHealthMode.Serve(request => Task.FromResult(SetMode(coordinators, request.Mode))),
        ];
    }

    private static async Task<ClusterView> DrainAsync(ICoordinators coordinators, string address, CancellationToken token)
    {
        var answer = await DecideAsync(coordinators.DrainAsync, address, token);
        return answer.Verdict == StopVerdict.Yes
            ? coordinators.Read()
            : throw AdminException.Conflict($"{address} is not drained: {answer.Reason}");
    }

    private static async Task<ClusterView> UndrainAsync(ICoordinators coordinators, string address, CancellationToken token) =>
        await coordinators.UndrainAsync(address, token) switch
        {
            { Verdict: StopVerdict.Yes } => coordinators.Read(),
            { Verdict: StopVerdict.No } => throw new AdminException(
                AdminProblem.NotFound(
                    $"No coordinator or data centre has this name; GET {AdminApi.Coordinators.Path} lists them."
                )
            ),
            var answer => throw AdminException.Conflict($"{address} does not count as repaired: {answer.Reason}"),
        };

    private static ClusterView SetMode(ICoordinators coordinators, HealthMode mode)
    {
        coordinators.SetMode(mode);
        return coordinators.Read();
    }

    private static async Task<StopAnswer> DecideAsync(
        Func<string, CancellationToken, Task<StopAnswer>> decide,
        string host,
        CancellationToken cancellation
    )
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
