namespace Holdfast.Protocols.Scripting;

/// <summary>Runs scripts on threads of their own, so that no socket's thread and no thread of the pool waits for one.</summary>
/// <remarks>
/// Few long scripts run at once, and few wait for that, so some threads are always left for short scripts. A thread ends when it has been idle
/// for a while. Each connection has at most one script here, which bounds the queue.
/// </remarks>
internal sealed class ScriptThreads(TimeProvider time) : IScriptThreads
{
    public const int MostLongRunning = 2;
    public const int MostLong = 8;

    private const int MostThreads = 16;
    private const int StackBytes = 16 * 1024 * 1024;
    private static readonly TimeSpan s_idleTime = TimeSpan.FromSeconds(10);

    private readonly Queue<Action> _queue = new();
    private readonly object _longGate = new();
    private int _threads;
    private int _idle;
    private bool _isWaking;
    private int _long;
    private int _longRunning;

    /// <summary>The caller continues on the script's thread, which saves a change of threads.</summary>
    public Task<T> RunAsync<T>(Func<ScriptMeter, T> work)
    {
        TaskCompletionSource<T> done = new();
        lock (_queue)
        {
            StartThreadIfNeeded();
            _queue.Enqueue(() => Complete(done, work));
            WakeOne();
        }

        return done.Task;
    }

    private void StartThreadIfNeeded()
    {
        if (_queue.Count >= _idle && _threads < MostThreads)
        {
            new Thread(Serve, StackBytes) { IsBackground = true, Name = "Lua" }.UnsafeStart();
            _threads++;
        }
    }

    /// <summary>Each thread wakes the next one. A few threads then run a burst of short scripts before all have woken.</summary>
    private void WakeOne()
    {
        if (_queue.Count > 0 && _idle > 0 && !_isWaking)
        {
            _isWaking = true;
            Monitor.Pulse(_queue);
        }
    }

    private void Serve()
    {
        while (Take() is { } work)
        {
            work();
        }
    }

    private Action? Take()
    {
        lock (_queue)
        {
            var isWoken = true;
            while (_queue.Count == 0 && isWoken)
            {
                _idle++;
                isWoken = Monitor.Wait(_queue, s_idleTime);
                (_idle, _isWaking) = (_idle - 1, false);
            }

            if (!_queue.TryDequeue(out var work))
            {
                _threads--;
            }

            WakeOne();
            return work;
        }
    }

    private void Complete<T>(TaskCompletionSource<T> done, Func<ScriptMeter, T> work)
    {
        Exception failure;
        try
        {
            done.SetResult(Run(work));
            return;
        }
        catch (Exception caught)
        {
            failure = caught; // within this block, the caller would continue on top of the script's deep stack
        }

        done.SetException(failure);
    }

    private T Run<T>(Func<ScriptMeter, T> work)
    {
        var isLong = false;
        try
        {
            return work(new ScriptMeter(time, BecomeLong));
        }
        finally
        {
            if (isLong)
            {
                LeaveLong();
            }
        }

        void BecomeLong()
        {
            EnterLong();
            isLong = true;
        }
    }

    private void EnterLong()
    {
        lock (_longGate)
        {
            if (_long == MostLong)
            {
                throw ScriptLimits.TooMany();
            }

            _long++;
            while (_longRunning == MostLongRunning)
            {
                Monitor.Wait(_longGate);
            }

            _longRunning++;
        }
    }

    private void LeaveLong()
    {
        lock (_longGate)
        {
            _long--;
            _longRunning--;
            Monitor.Pulse(_longGate);
        }
    }
}
