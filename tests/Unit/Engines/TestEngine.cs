using System.Diagnostics.Metrics;
using Holdfast.Engines;
using Holdfast.Sessions;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Tests.Engines;

/// <summary>An engine without features, over any store.</summary>
internal class TestEngine(Func<ISessionStore> open) : IEngine
{
    private ISessionStore? _sessions;

    public string Name => "the test store";

    public virtual EngineCapabilities Capabilities => new(new Capabilities());

    protected IEntryStore Store { get; private set; } = null!;

    public string Describe() => "in memory";

    public IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters)
    {
        _sessions = open();
        return Store = _sessions as IEntryStore ?? new KasksTable(_sessions, ((MemoryStore)_sessions).Time);
    }

    public ValueTask CloseAsync() => _sessions!.DisposeAsync();

    public virtual Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken) =>
        Task.FromResult(EngineStatus.Of(storage));
}
