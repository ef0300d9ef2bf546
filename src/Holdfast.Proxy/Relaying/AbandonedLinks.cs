using Holdfast.Protocols.Resp.Commands;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Telemetry;

namespace Holdfast.Proxy.Relaying;

/// <summary>Raises the fences of lost links whose clients have got an error or have left, as soon as an instance can. Thread-safe.</summary>
/// <remarks>Otherwise a frozen instance could apply such a write after the application's own repeat, and after the logout that followed.</remarks>
public sealed class AbandonedLinks(InstancePool pool, KnownScripts scripts, TimeProvider time, ILogger logger)
{
    private const int MaxLinks = 10_000;
    private const int LinksPerRound = 32;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_afterFailure = TimeSpan.FromMilliseconds(500);

    private readonly Queue<Abandoned> _links = [];
    private readonly OnceAMinute _fullLine = new(time);

    /// <param name="name">That of the link's fence.</param>
    /// <param name="handshake">The client's login. A fence needs the right to write, and the proxy has no token.</param>
    public void Add(string name, Handshake handshake) => Add(new Abandoned(name, handshake));

    /// <summary>Runs until the proxy stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        List<ProxiedInstance> failed = [];
        var links = 1;
        while (true)
        {
            if (pool.Choose(one => one.CanFenceNow && !failed.Contains(one)) is { } instance && TakeRound(links) is [_, ..] round)
            {
                var results = await Task.WhenAll(round.Select(link => TryRaiseAsync(link, instance, stopping)));
                failed.AddRange(results.Contains(false) ? [instance] : []);

                // Rounds grow step by step, so that their new links do not all open at once. A disk can stay full for hours.
                links = results.Contains(true) ? Math.Min(2 * round.Count, LinksPerRound) : 1;
            }
            else
            {
                await Task.Delay(failed.Count > 0 ? s_afterFailure : HangWatch.TickInterval, time, stopping);
                failed.Clear();
            }
        }
    }

    private void Add(Abandoned link)
    {
        lock (_links)
        {
            if (_links.Count < MaxLinks)
            {
                _links.Enqueue(link);
                return;
            }
        }

        if (_fullLine.TryTake())
        {
            logger.TooManyAbandonedWrites(MaxLinks);
        }
    }

    private List<Abandoned> TakeRound(int links)
    {
        lock (_links)
        {
            return [.. Enumerable.Range(0, Math.Min(_links.Count, links)).Select(_ => _links.Dequeue())];
        }
    }

    /// <summary>Returns false if the link has gone back into the queue. If the instance refuses the login, no attempt would help.</summary>
    private async Task<bool> TryRaiseAsync(Abandoned lost, ProxiedInstance instance, CancellationToken stopping)
    {
        using CancellationTokenSource timeout = new(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        Link? link = null;
        var isReusable = false;
        try
        {
            link = await instance.Links.TakeAsync(either.Token);
            var isLoggedIn = await link.TryRestoreAsync(lost.Handshake, queued: null, scripts, subscribed: null, either.Token);
            var mustRetry = isLoggedIn && (await Fencing.RaiseAsync(link, lost.Name, either.Token)).HadNoRoom;
            isReusable = isLoggedIn;
            if (mustRetry)
            {
                Add(lost);
            }

            return !mustRetry;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            Add(lost);
            return false;
        }
        finally
        {
            if (link is not null)
            {
                instance.Links.Release(link, isReusable, needsReset: true);
            }
        }
    }

    private sealed record Abandoned(string Name, Handshake Handshake);
}
