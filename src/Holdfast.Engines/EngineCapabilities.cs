using Holdfast.Engines.Features;
using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Engines;

/// <summary>What an engine offers to operators. Each operation is null if the engine lacks it.</summary>
/// <param name="Store">Those of the open store. Before it is open, those that follow from the configuration.</param>
public sealed record EngineCapabilities(Capabilities Store)
{
    /// <summary>Whether several instances can use the same storage. If so, the storage has a list of the instances.</summary>
    public bool IsShared { get; init; }

    public IBackup? Backup { get; init; }

    public IRestore? Restore { get; init; }

    public IRestoredStorage? RestoredStorage { get; init; }

    public IRepair? Repair { get; init; }

    public ISchema? Schema { get; init; }

    public IDataFolder? DataFolder { get; init; }

    /// <summary>Returns each error in the engine's files as <c>FILE:LINE: message</c>. It leaves the store closed, which may be locked.</summary>
    public Func<SettingPlaces, IEnumerable<string>>? CheckFiles { get; init; }

    /// <summary>When the certificates that the open store uses expire, by setting.</summary>
    public Func<IReadOnlyList<(string Setting, DateTime Expiry)>>? ReadExpiries { get; init; }

    /// <summary>The engine's TLS files. When one changes, the program calls <c>Reload</c>, which throws if they cannot be used.</summary>
    public (string Section, string?[] Paths, Action Reload)? TlsFiles { get; init; }

    public IHosts? Hosts { get; init; }

    public IHostStops? HostStops { get; init; }

    public ICoordinators? Coordinators { get; init; }

    /// <summary>Gets the length of the drain, and returns at once. The store does the work of its stop while it still serves.</summary>
    public Action<TimeSpan>? PrepareToStop { get; init; }
}
