using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>A read that hangs, on a second instance. The first attempt goes on meanwhile.</summary>
/// <param name="read">In memory of its own.</param>
internal sealed class Hedge(Instance instance, Handshake handshake, Request read) : IDisposable
{
    private readonly CancellationTokenSource _lost = new();

    public Instance Instance => instance;

    /// <summary>Set once it has its reply.</summary>
    public Link? Link { get; private set; }

    /// <summary>Lies in the memory of the link.</summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <summary>It never fails.</summary>
    /// <param name="tryWin">Returns true if it takes the link over.</param>
    public async Task RunAsync(KnownScripts scripts, Func<Hedge, bool> tryWin)
    {
        var hasWon = false;
        try
        {
            Link = await instance.TakeAsync(_lost.Token);
            if (await Link.TryRestoreAsync(handshake, queued: null, scripts, subscribed: null, _lost.Token))
            {
                Reply = await Link.AskAsync(scripts.Expand(read, Link) ?? read.Arguments, _lost.Token);
                hasWon = !ProxyErrors.IsOldOutage(Reply.Span) && tryWin(this);
            }
        }
        catch (Exception failed) when (failed is IOException or OperationCanceledException)
        {
            // The first attempt may still be answered.
        }

        if (!hasWon && Link is not null)
        {
            instance.Release(Link, isReusable: false);
        }
    }

    /// <summary>Ends it. Its source has no timer to release, and the hedge may still be using it.</summary>
    public void Dispose() => _lost.Cancel();
}
