using Holdfast.Limiting;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Instances;

/// <summary>The connection pool of one instance: it opens links, lends them to clients, and keeps the idle ones. Thread-safe.</summary>
public sealed class InstanceLinks(ProxiedInstance instance, INetwork network, BufferBudget budget, TimeProvider time)
{
    private const int MaxIdleLinks = 256;
    private const int MaxSpareLinks = 32;
    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_lateLinkTimeout = TimeSpan.FromSeconds(2);

    /// <summary>An instance closes a link that has not logged in for ten seconds.</summary>
    private static readonly TimeSpan s_unusedTimeout = TimeSpan.FromSeconds(7);

    private readonly List<(Link Link, long Since, TimeSpan Timeout)> _idle = [];
    private int _clients;
    private int _expected;
    private Task _openingSpare = Task.CompletedTask;

    /// <summary>The clients that have a link to the instance.</summary>
    public int Clients => Volatile.Read(ref _clients);

    /// <summary>Opens a link for a probe. The link uses no trunk, so clients cannot delay the probe.</summary>
    public Task<Link> ConnectAsync(CancellationToken cancellationToken) =>
        Link.OpenAsync(network.ConnectAsync(instance.Address, cancellationToken), budget, cancellationToken);

    /// <summary>Returns an idle link for a client, or null. Give it back with <see cref="Release"/>.</summary>
    /// <param name="asksSocket">As for <see cref="Link.IsOpen"/>.</param>
    public Link? TryTake(bool asksSocket)
    {
        while (PopIdle() is { } link)
        {
            if (instance.IsCurrent(link) && link.IsOpen(asksSocket))
            {
                Interlocked.Increment(ref _clients);
                return link;
            }

            link.Dispose();
        }

        return null;
    }

    /// <summary>Returns an idle link or a new one, for a client. Give it back with <see cref="Release"/>.</summary>
    /// <exception cref="IOException">The instance does not answer, or is a process that has not been admitted.</exception>
    public async Task<Link> TakeAsync(CancellationToken cancellationToken)
    {
        if (TryTake(asksSocket: true) is { } idle)
        {
            return idle;
        }

        Interlocked.Increment(ref _clients); // already now, or all clients that come together would choose this instance
        Link? link = null;
        try
        {
            TaskCompletionSource<Link> wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = OpenAsync(wanted, cancellationToken);
            link = await wanted.Task;
            return instance.IsCurrent(link) && instance.State.TakesCommands()
                ? link
                : throw new IOException("it has not been probed since its start");
        }
        catch
        {
            Interlocked.Decrement(ref _clients);
            link?.Dispose();
            throw;
        }
    }

    /// <param name="isReusable">Whether no command is under way on it, and a reset removes all state of its client.</param>
    /// <param name="needsReset">Whether its client has left any state on it.</param>
    public void Release(Link link, bool isReusable, bool needsReset)
    {
        Interlocked.Decrement(ref _clients);
        if (isReusable && needsReset)
        {
            link.Reset();
        }

        if (!isReusable || !TryKeep(link, s_idleTimeout))
        {
            link.Dispose();
        }
    }

    /// <summary>A client whose write has timed out comes back with a read, and that should not wait for a handshake.</summary>
    public void ExpectClient()
    {
        lock (_idle)
        {
            _expected = instance.State.CanServe() ? Math.Clamp(MaxSpareLinks - _idle.Count, 0, _expected + 1) : 0;
        }
    }

    /// <summary>Closes old links, and opens those of expected clients, one at a time.</summary>
    public void Tick()
    {
        CloseIdle(onlyOld: instance.State.TakesCommands());
        lock (_idle)
        {
            if (_expected == 0 || !_openingSpare.IsCompleted)
            {
                return;
            }

            _expected--;
        }

        _openingSpare = OpenAsync(new(), unwanted: new(canceled: true));
    }

    public void CloseIdle(bool onlyOld = false)
    {
        lock (_idle)
        {
            for (var index = _idle.Count - 1; index >= 0; index--)
            {
                var (link, since, timeout) = _idle[index];
                if (!onlyOld || time.GetElapsedTime(since) >= timeout)
                {
                    _idle.RemoveAt(index);
                    link.Dispose();
                }
            }
        }
    }

    /// <summary>If the client stops waiting, the next one gets the link. Wasted TLS handshakes would keep a busy instance busy.</summary>
    private async Task OpenAsync(TaskCompletionSource<Link> wanted, CancellationToken unwanted)
    {
        using CancellationTokenSource timeout = new(Timeout.InfiniteTimeSpan, time);
        await using var leaving = unwanted.Register(() =>
        {
            timeout.CancelAfter(s_lateLinkTimeout);
            wanted.TrySetCanceled(unwanted);
        });
        try
        {
            var link = await (
                instance.Report is { TakesTrunks: true }
                    ? Link.OpenAsync(network.ShareAsync(instance.Address, timeout.Token), budget, timeout.Token)
                    : ConnectAsync(timeout.Token)
            );
            if (!wanted.TrySetResult(link))
            {
                link.Rest();
                if (!TryKeep(link, s_unusedTimeout))
                {
                    link.Dispose();
                }
            }
        }
        catch (Exception failure)
        {
            wanted.TrySetException(failure);
        }
    }

    private bool TryKeep(Link link, TimeSpan timeout)
    {
        lock (_idle)
        {
            var isKept = link.IsOpen(asksSocket: false) && instance.State.TakesCommands() && _idle.Count < MaxIdleLinks;
            if (isKept)
            {
                _idle.Add((link, time.GetTimestamp(), timeout));
            }

            return isKept;
        }
    }

    /// <summary>The latest first, so that the others can time out.</summary>
    private Link? PopIdle()
    {
        lock (_idle)
        {
            if (_idle is not [.., var (link, _, _)])
            {
                return null;
            }

            _idle.RemoveAt(_idle.Count - 1);
            return link;
        }
    }
}
