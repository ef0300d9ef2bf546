using Holdfast.Observing;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>A read that hangs, on a second instance. The first attempt goes on meanwhile.</summary>
/// <param name="read">In memory of its own.</param>
internal sealed class Hedge(
    ProxiedInstance instance,
    Handshake handshake,
    SessionLoad? load,
    RelayedCommand read,
    TimeProvider time
) : IDisposable
{
    /// <summary>A hedge that has lost still waits for its reply, so that its link can serve another client.</summary>
    private static readonly TimeSpan s_lateReplyTimeout = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _lost = new(Timeout.InfiniteTimeSpan, time);

    public ProxiedInstance Instance => instance;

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
            Link = await instance.Links.TakeAsync(_lost.Token);
            if (await Link.TryRestoreAsync(handshake, queued: null, scripts, subscribed: null, _lost.Token))
            {
                Link.TellLoad(load, instance.Report);
                Reply = await Link.AskAsync(scripts.Expand(read, Link) ?? read.Arguments, _lost.Token);
                hasWon = tryWin(this);
            }
        }
        catch (Exception failed) when (failed is IOException or OperationCanceledException)
        {
            // The first attempt may still be answered.
        }

        if (!hasWon && Link is not null)
        {
            instance.Links.Release(
                Link,
                isReusable: !Reply.IsEmpty && read.Command?.Has(Traits.Subscribes) is not true,
                needsReset: true
            );
        }
    }

    /// <summary>Ends it soon. The hedge may still be using the source, whose timer ends by itself.</summary>
    public void Dispose() => _lost.CancelAfter(s_lateReplyTimeout);
}
