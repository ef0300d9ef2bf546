using System.Diagnostics.Metrics;
using Holdfast.Storage;

namespace Holdfast.Engines;

/// <summary>
/// One kind of storage. This folder has a class for each, and is the only one that knows their stores. The rest of the program
/// asks an engine for its <see cref="Capabilities"/>.
/// </summary>
/// <remarks>Creating an engine opens nothing, so commands can use it beside a running server.</remarks>
public interface IEngine
{
    /// <summary>The name inside a sentence, such as "the embedded store".</summary>
    string Name { get; }

    /// <summary>What the engine can do now. Operations that need the open store can be null before <see cref="Open"/>.</summary>
    EngineCapabilities Capabilities { get; }

    /// <summary>What to use instead of <c>holdfast backup</c> and <c>restore</c>, if the engine lacks them.</summary>
    string BackupAdvice => $"{Name}'s own tools back up and restore a cluster.";

    /// <summary>Where the sessions are, in one line for the welcome text.</summary>
    string Describe();

    /// <summary>Opens the store, or begins to connect to it. Called at most once.</summary>
    /// <returns>A store whose calls never block, because requests run on the threads that read the sockets.</returns>
    /// <exception cref="IOException">An operator can fix the cause, which the message explains.</exception>
    IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters);

    /// <summary>Closes the open store, after its last request.</summary>
    ValueTask CloseAsync();

    /// <summary>The state for <c>holdfast status</c> and the status page. The store must be open.</summary>
    /// <param name="storage">The store's verdict, which the probe has just asked for.</param>
    Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken);
}
