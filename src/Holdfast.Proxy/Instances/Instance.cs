using Holdfast.Limiting;
using Holdfast.Proxy.Links;
using Holdfast.Resp.Proxying;

namespace Holdfast.Proxy.Instances;

/// <summary>One address behind the proxy: its state, and the links that no client uses. Thread-safe.</summary>
internal sealed class Instance(InstanceAddress address, INetwork network, BufferBudget budget, TimeProvider time)
{
    private const int MaxIdleLinks = 256;
    private const int MaxSpareLinks = 32;
    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_lateLinkTimeout = TimeSpan.FromSeconds(2);

    /// <summary>An instance closes a link that has not logged in for ten seconds.</summary>
    private static readonly TimeSpan s_unusedTimeout = TimeSpan.FromSeconds(7);

    private readonly List<(Link Link, long Since, TimeSpan Timeout)> _idle = [];
    private volatile Answer? _answer;
    private volatile InstanceState _state = InstanceState.Down;
    private int _clients;
    private int _expected;
    private Task _openingSpare = Task.CompletedTask;
    private volatile bool _hasSaidGoodbye;

    public InstanceAddress Address => address;

    /// <summary>The lock of the <see cref="InstancePool"/> guards it.</summary>
    public InstanceHealth Health { get; } = new();

    public InstanceState State => _state;

    /// <summary>The answer that the state follows from; null before the first.</summary>
    public InstanceReport? Report => _answer?.Report;

    /// <summary>Whether it can stop the writes of a lost link.</summary>
    public bool CanFence => Report is { HasFences: true };

    /// <summary>False also while it serves only reads, from standbys.</summary>
    public bool CanWrite => State.CanServe() && Report is { LacksPrimary: false };

    public bool CanFenceNow => CanFence && CanWrite;

    /// <inheritdoc cref="InstanceReport.HasReceipts"/>
    public bool HasReceipts => Report is { HasReceipts: true };

    /// <inheritdoc cref="InstanceHealth.ReadLatency"/>
    public TimeSpan ReadLatency => _answer?.ReadLatency ?? TimeSpan.Zero;

    /// <summary>The clients that have a link to it.</summary>
    public int Clients => Volatile.Read(ref _clients);

    /// <summary>About the timestamp that a write would get there now; null for a storage without timestamps.</summary>
    public long? Timestamp =>
        _answer is { Report.Timestamp: { } then } answer ? then + (long)time.GetElapsedTime(answer.At).TotalMicroseconds : null;

    /// <summary>Takes over what the pool has concluded. The state comes first, so that no client takes a new process for admitted.</summary>
    public void Publish(InstanceState state)
    {
        (_state, _hasSaidGoodbye) = (state, Health.HasSaidGoodbye);
        if (Health.Report is { } report && !ReferenceEquals(report, Report))
        {
            _answer = new(report, time.GetTimestamp(), Health.ReadLatency, Health.RoundTrip);
        }
    }

    /// <summary>Whether a link leads to the process that was last probed.</summary>
    public bool IsCurrent(Link link) => link.Process == Report?.Process;

    /// <summary>Estimates <see cref="InstanceReport.Uptime"/> of the process behind a link. Null if that takes no <see cref="AgeHeader"/>.</summary>
    public (TimeSpan Uptime, TimeSpan RoundTrip)? ClockOf(Link link) =>
        _answer is { Report.Uptime: { } then } answer && answer.Report.Process == link.Process
            ? (then + time.GetElapsedTime(answer.At), answer.RoundTrip)
            : null;

    /// <summary>The state of the process behind a link. Another server may have taken its address.</summary>
    public InstanceState StateOf(Link link) =>
        !IsCurrent(link) ? InstanceState.Down
        : _hasSaidGoodbye ? InstanceState.Stopped
        : State;

    /// <summary>Opens a link for a probe.</summary>
    public Task<Link> ConnectAsync(CancellationToken cancellationToken) =>
        Link.OpenAsync(network, address, budget, cancellationToken);

    /// <summary>Returns an idle link for a client, or null. Give it back with <see cref="Release"/>.</summary>
    /// <param name="asksSocket">As for <see cref="Link.IsOpen"/>.</param>
    public Link? TryTake(bool asksSocket)
    {
        while (PopIdle() is { } link)
        {
            if (IsCurrent(link) && link.IsOpen(asksSocket))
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
            return IsCurrent(link) && State.TakesCommands()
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

    /// <param name="isReusable">Whether no command is under way on it, and no state of its client can reach the next one.</param>
    public void Release(Link link, bool isReusable)
    {
        Interlocked.Decrement(ref _clients);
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
            _expected = State.CanServe() ? Math.Clamp(MaxSpareLinks - _idle.Count, 0, _expected + 1) : 0;
        }
    }

    /// <summary>Closes old links, and opens those of expected clients, one at a time.</summary>
    public void Tick()
    {
        CloseIdle(onlyOld: State.TakesCommands());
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
            var link = await ConnectAsync(timeout.Token);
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
            var isKept = link.IsOpen(asksSocket: false) && State.TakesCommands() && _idle.Count < MaxIdleLinks;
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

    private sealed record Answer(InstanceReport Report, long At, TimeSpan ReadLatency, TimeSpan RoundTrip);
}
