using System.Diagnostics.Metrics;
using Holdfast.Engines;
using Holdfast.Storage;
using Microsoft.Extensions.Logging;

namespace Holdfast.Tests.Engines;

/// <summary>An engine without features, over any store.</summary>
internal class TestEngine(Func<IEntryStore> open) : IEngine
{
    public string Name => "the test store";

    public virtual EngineCapabilities Capabilities => new(new Capabilities());

    protected IEntryStore Store { get; private set; } = null!;

    public string Describe() => "in memory";

    public IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters) => Store = open();

    public ValueTask CloseAsync() => ((IAsyncDisposable)Store).DisposeAsync();

    public virtual Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken) =>
        Task.FromResult(EngineStatus.Of(storage));
}
