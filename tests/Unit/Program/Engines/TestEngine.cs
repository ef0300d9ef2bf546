using System.Diagnostics.Metrics;
using Holdfast.Engines;
using Holdfast.Sessions;
using Microsoft.Extensions.Logging;

namespace Holdfast.Tests.Engines;

/// <summary>An engine without features, over any store.</summary>
internal class TestEngine(Func<ISessionStore> open) : IEngine
{
    public string Name => "the test store";

    public bool NeverBlocks => false;

    protected ISessionStore Store { get; private set; } = null!;

    public string Describe() => "in memory";

    public ISessionStore Open(ILoggerFactory loggers, IMeterFactory meters) => Store = open();

    public virtual async Task<EngineStatus> ReadStatusAsync(CancellationToken cancellationToken) =>
        EngineStatus.Of(await Store.CheckHealthAsync(cancellationToken));
}
