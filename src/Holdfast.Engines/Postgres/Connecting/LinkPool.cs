namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>The connections to one server. Thread-safe.</summary>
/// <remarks>
/// They are opened in the background. Whoever waits gets the first one that is opened or returned, so a refused connection fails
/// no request while another one works.
/// </remarks>
/// <param name="open">Must fail if the connection leads to another server.</param>
internal sealed class LinkPool(Func<CancellationToken, Task<PostgresLink>> open, int limit, TimeProvider time) : IDisposable
{
    /// <summary>After this time, a login may hang, and another one begins beside it.</summary>
    private static readonly TimeSpan s_slowLogin = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Stack<PostgresLink> _idle = [];
    private readonly List<TaskCompletionSource<PostgresLink?>> _waiters = [];
    private readonly CancellationTokenSource _closing = new();
    private TaskCompletionSource<PostgresLink?>? _taker;
    private int _open;
    private int _opening;
    private int _openingSlowly;
    private volatile string? _refusal;

    public TimeSpan PauseAfterRefusal { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Why the last connection could not be opened; null if it could.</summary>
    public string? Refusal => _refusal;

    /// <summary>True if it has no connection, and gets none.</summary>
    public bool IsStarved => Volatile.Read(ref _open) == 0 && _refusal is not null;

    /// <summary>The caller must return the link, also a closed one.</summary>
    /// <exception cref="IOException">None came before the caller gave up.</exception>
    public async ValueTask<PostgresLink> RentAsync(CancellationToken giveUp)
    {
        TaskCompletionSource<PostgresLink?> waiter;
        lock (_lock)
        {
            if (_idle.TryPop(out PostgresLink? idle))
            {
                return idle;
            }

            _waiters.Add(waiter = new(TaskCreationOptions.RunContinuationsAsynchronously));
            Balance();
        }

        return await WaitAsync(waiter, giveUp).ConfigureAwait(false) ?? throw new IOException(_refusal ?? "it does not answer");
    }

    public void Return(PostgresLink link)
    {
        lock (_lock)
        {
            if (link.IsOpen)
            {
                _idle.Push(link);
            }
            else
            {
                _open--;
            }

            Balance();
        }
    }

    /// <summary>Takes an open connection out of the pool for good, and opens none. Returns null if there is none. One call at a time.</summary>
    public Task<PostgresLink?> TakeAsync(CancellationToken giveUp)
    {
        TaskCompletionSource<PostgresLink?> taker = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _taker = taker;
            Balance();
        }

        return WaitAsync(taker, giveUp);
    }

    /// <summary>Adds a connection to the same server.</summary>
    public void Give(PostgresLink link)
    {
        lock (_lock)
        {
            _open++;
            Return(link);
        }
    }

    /// <summary>Opens a connection only to see whether that still works.</summary>
    public void Check()
    {
        lock (_lock)
        {
            if (_opening == 0 && !_closing.IsCancellationRequested)
            {
                _opening++;
                _ = Task.Run(() => OpenAsync(isCheck: true));
            }
        }
    }

    /// <summary>Closes the idle connections. Call it after one was silent, because a firewall may have forgotten them all.</summary>
    public void CloseIdle()
    {
        lock (_lock)
        {
            while (_idle.TryPop(out PostgresLink? idle))
            {
                _open--;
                _ = Task.Run(() => idle.DisposeAsync().AsTask());
            }
        }
    }

    /// <summary>Ends all waits. A link that is in use closes when it is returned.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _ = _closing.CancelAsync(); // marks the token now, and runs its callbacks outside this lock
            Balance();
        }
    }

    private async Task<PostgresLink?> WaitAsync(TaskCompletionSource<PostgresLink?> waiter, CancellationToken giveUp)
    {
        await ((Task)waiter.Task.WaitAsync(giveUp)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _waiters.Remove(waiter);
            _taker = _taker == waiter ? null : _taker;
            waiter.TrySetResult(null);
        }

        return await waiter.Task.ConfigureAwait(false);
    }

    /// <summary>Hands out the idle connections, and opens what is still missing. Call it with the lock, after each change.</summary>
    private void Balance()
    {
        if (_closing.IsCancellationRequested)
        {
            CloseIdle();
            _taker?.TrySetResult(null);
            _waiters.ForEach(waiter => waiter.TrySetResult(null));
            return;
        }

        if (_taker is not null && (_idle.TryPop(out PostgresLink? taken) || _open == 0))
        {
            _open -= taken is null ? 0 : 1;
            _taker.SetResult(taken);
            _taker = null;
        }

        while (_waiters.Count > 0 && _idle.TryPop(out PostgresLink? idle))
        {
            _waiters[0].SetResult(idle);
            _waiters.RemoveAt(0);
        }

        // After a refusal, one attempt at a time goes on, so that the refusal is known only while it lasts.
        int wanted = _refusal is null ? _waiters.Count : 1;
        for (; _opening - _openingSlowly < wanted && _open + _opening < limit; _opening++)
        {
            _ = Task.Run(() => OpenAsync(isCheck: false));
        }
    }

    private async Task OpenAsync(bool isCheck)
    {
        Task<PostgresLink?> login = TryOpenAsync(isCheck);
        await ((Task)login.WaitAsync(s_slowLogin, time)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        int slow = login.IsCompleted ? 0 : 1;
        lock (_lock)
        {
            _openingSlowly += slow;
            Balance();
        }

        PostgresLink? link = await login.ConfigureAwait(false);
        lock (_lock)
        {
            (_opening, _openingSlowly) = (_opening - 1, _openingSlowly - slow);
            if (link is not null)
            {
                _open++;
                _idle.Push(link);
            }

            Balance();
        }
    }

    private async Task<PostgresLink?> TryOpenAsync(bool isCheck)
    {
        try
        {
            PostgresLink link = await open(_closing.Token).ConfigureAwait(false);
            _refusal = null;
            if (isCheck)
            {
                await link.DisposeAsync().ConfigureAwait(false);
            }

            return isCheck ? null : link;
        }
        catch (Exception failure)
        {
            _refusal = Failures.Explain(failure);
            await Task.Delay(PauseAfterRefusal, time, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
    }
}
