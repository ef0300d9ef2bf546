namespace Holdfast.Proxy.Links;

/// <summary>The trunks that take new links: a few for each instance, which get links in turn. Thread-safe.</summary>
/// <param name="connect">Throws an <see cref="IOException"/> if no instance agrees to a trunk.</param>
internal sealed class TrunkPool(
    Func<InstanceAddress, CancellationToken, Task<ProxyTrunk>> connect,
    int trunksPerInstance,
    TimeProvider time
)
{
    /// <summary>A link does not wait for an older attempt to connect, whose packets may be lost for good.</summary>
    private static readonly TimeSpan s_freshAttempt = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(10);

    private readonly List<Attempt> _attempts = [];
    private uint _links;

    /// <exception cref="IOException">The instance cannot be reached.</exception>
    public async Task<Wire> OpenAsync(InstanceAddress address, string name, CancellationToken cancellationToken)
    {
        var place = (int)(Interlocked.Increment(ref _links) % trunksPerInstance);
        for (var isLast = false; ; isLast = true)
        {
            var attempt = Join(address, place);
            try
            {
                if ((await attempt.Trunk.WaitAsync(cancellationToken)).TryOpen(name) is { } wire)
                {
                    return wire;
                }
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                _ = CloseIfUnusedAsync(attempt.Trunk);
                throw;
            }

            Forget(attempt);
            if (isLast)
            {
                throw new IOException("it has closed the connection");
            }
        }
    }

    /// <summary>New links get new connections from now on.</summary>
    public void RetireAll()
    {
        lock (_attempts)
        {
            _attempts.Clear();
        }
    }

    /// <summary>The links that have come meanwhile get their turn first.</summary>
    private async Task CloseIfUnusedAsync(Task<ProxyTrunk> connecting)
    {
        await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (connecting.IsCompletedSuccessfully)
        {
            await Task.Delay(s_freshAttempt, time);
            (await connecting).CloseIfUnused();
        }
    }

    private Attempt Join(InstanceAddress address, int place)
    {
        lock (_attempts)
        {
            _attempts.RemoveAll(IsOver);
            var found = _attempts.Find(one => one.Place == place && one.Address == address);
            if (found is null)
            {
                _attempts.Add(found = new(address, place, time.GetTimestamp(), ConnectAsync(address)));
            }

            return found;
        }
    }

    private void Forget(Attempt attempt)
    {
        lock (_attempts)
        {
            _attempts.Remove(attempt);
        }
    }

    private bool IsOver(Attempt attempt) =>
        attempt.Trunk is { IsCompletedSuccessfully: true, Result: var trunk }
            ? !trunk.TakesLinks
            : attempt.Trunk.IsCompleted || time.GetElapsedTime(attempt.BeganAt) > s_freshAttempt;

    private async Task<ProxyTrunk> ConnectAsync(InstanceAddress address)
    {
        await Task.Yield(); // leaves the lock
        using CancellationTokenSource timeout = new(s_connectTimeout, time);
        try
        {
            return await connect(address, timeout.Token);
        }
        catch (OperationCanceledException late)
        {
            throw new IOException("it does not answer", late);
        }
    }

    private sealed record Attempt(InstanceAddress Address, int Place, long BeganAt, Task<ProxyTrunk> Trunk);
}
