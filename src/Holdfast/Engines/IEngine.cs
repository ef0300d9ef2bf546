using System.Diagnostics.Metrics;
using Holdfast.Sessions;

namespace Holdfast.Engines;

/// <summary>
/// One kind of storage. This folder has a class for each, and is the only one that knows their stores. The rest of the program
/// asks an engine for the interfaces in <c>Features</c>.
/// </summary>
/// <remarks>Creating an engine opens nothing, so commands can use it beside a running server.</remarks>
internal interface IEngine
{
    /// <summary>The name inside a sentence, such as "the embedded store".</summary>
    string Name { get; }

    /// <summary>True if no call of the store blocks its thread. Requests then run on the threads that read the sockets.</summary>
    bool NeverBlocks { get; }

    /// <summary>Whether several instances can use the same storage. If so, the storage has a list of the instances.</summary>
    bool IsShared => false;

    /// <summary>What to use instead of <c>holdfast backup</c> and <c>restore</c>, if the engine lacks them.</summary>
    string BackupAdvice => $"{Name}'s own tools back up and restore a cluster.";

    /// <summary>Where the sessions are, in one line for the welcome text.</summary>
    string Describe();

    /// <summary>Opens the store, or begins to connect to it. Called at most once.</summary>
    /// <exception cref="IOException">An operator can fix the cause, which the message explains.</exception>
    IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters);

    /// <summary>Closes the open store, after its last request.</summary>
    ValueTask CloseAsync();

    /// <summary>What <see cref="IEntryStore.WhyUnsupported"/> will say, by the configuration alone. For a command that opens no store.</summary>
    Limitation? WhyUnsupported(SessionKey key, Need need) => null;

    /// <summary>The state for <c>holdfast status</c> and the status page. The store must be open.</summary>
    Task<EngineStatus> ReadStatusAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns null if the engine lacks the feature. By default, its features are the interfaces that it implements.
    /// </summary>
    TFeature? GetFeature<TFeature>()
        where TFeature : class => this as TFeature;
}
