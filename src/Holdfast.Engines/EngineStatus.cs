using Holdfast.Storage;

namespace Holdfast.Engines;

/// <summary>What an engine reports about itself. It leaves out the parts that it does not have.</summary>
/// <param name="Summary">The state and its cause, in one sentence.</param>
public sealed record EngineStatus(StatusHealth Health, string Summary)
{
    /// <summary>Whether one host may go down.</summary>
    public bool MayHostStop { get; init; }

    public string? DataCenter { get; init; }

    /// <summary>What the loss of the primary would cost now, in one sentence.</summary>
    public string? Copies { get; init; }

    public IReadOnlyList<HostView> Hosts { get; init; } = [];

    public EmbeddedView? Disk { get; init; }

    /// <summary>Why the writes of users fail; null if they do not, or if <see cref="Summary"/> says so.</summary>
    public string? WriteProblem { get; init; }

    public IReadOnlyList<EngineWarning> Warnings { get; init; } = [];

    /// <summary>The state that follows from the store's health check alone.</summary>
    public static EngineStatus Of(StoreHealth storage)
    {
        if (storage.IsHealthy)
        {
            return new(StatusHealth.Healthy, "All sessions are served.");
        }

        return storage.CanRead
            ? new(StatusHealth.Degraded, $"Sessions can be read, but not written: {storage.Reason}.")
            : new(StatusHealth.Unavailable, $"No session is served: {storage.Reason}.");
    }
}
