using Holdfast.Engines.Features;
using Holdfast.Sessions;

namespace Holdfast.Engines;

/// <summary>The capabilities of a store, and what its engine adds for operators. Each operation is null if the engine lacks it.</summary>
internal sealed record EngineCapabilities : Capabilities
{
    /// <param name="store">Those of the open store. Before it is open, those that follow from the configuration.</param>
    public EngineCapabilities(Capabilities store)
        : base(store) { }

    /// <summary>Whether several instances can use the same storage. If so, the storage has a list of the instances.</summary>
    public bool IsShared { get; init; }

    public IBackup? Backup { get; init; }

    public IRestore? Restore { get; init; }

    public ISchema? Schema { get; init; }

    public IDowngrade? Downgrade { get; init; }

    public IDataFolder? DataFolder { get; init; }

    public IFileCheck? FileCheck { get; init; }

    public ICertificates? Certificates { get; init; }

    public IHosts? Hosts { get; init; }

    public IHostStops? HostStops { get; init; }

    public ICoordinators? Coordinators { get; init; }

    public IStopPreparation? StopPreparation { get; init; }
}
