namespace Holdfast.Scripting;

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
    private int _long;
    private int _longRunning;

    public Task<T> RunAsync<T>(Func<ScriptMeter, T> work)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_queue)
        {
            if (_queue.Count >= _idle && _threads < MostThreads)
            {
                new Thread(Serve, StackBytes) { IsBackground = true, Name = "Lua" }.UnsafeStart();
                _threads++;
            }

            _queue.Enqueue(() => Run(work, done));
            Monitor.Pulse(_queue);
        }

        return done.Task;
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
                _idle--;
            }

            if (!_queue.TryDequeue(out var work))
            {
                _threads--;
            }

            return work;
        }
    }

    private void Run<T>(Func<ScriptMeter, T> work, TaskCompletionSource<T> done)
    {
        var isLong = false;
        try
        {
            done.SetResult(work(new ScriptMeter(time, BecomeLong)));
        }
        catch (Exception failure)
        {
            done.SetException(failure);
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
