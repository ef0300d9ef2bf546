using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Hosting.Reloading;

namespace Holdfast.Hosting;

/// <summary>The parts of a server that exist before its store is open. An <see cref="Instance"/> is built on them.</summary>
/// <param name="Access">Null if everybody may do everything.</param>
internal sealed record Front(
    HoldfastOptions Options,
    IEngine Engine,
    KestrelConfiguration Listeners,
    ServerHost Host,
    AccessControl? Access,
    Depooling Depooling,
    FileWatch Files,
    TimeProvider Time
)
{
    public DateTimeOffset Started { get; } = Time.GetUtcNow();

    public ILogger Logger => Host.Logger;

    /// <summary>The address of the instance, with the real port and without a path: that of HTTP, unless that is off. Known once started.</summary>
    public Uri Address => Listeners.HttpAddress ?? Listeners.Redis.Addresses[0];
}
