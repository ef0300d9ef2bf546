using System.Runtime.ExceptionServices;
using Holdfast.Lab.Simulation;
using Holdfast.Threading;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>Runs the continuations and timers of one process as events of the scheduler. So it can be frozen and killed between any two.</summary>
internal sealed class SimulatedProcess : SynchronizationContext
{
    private readonly Scheduler _scheduler;
    private readonly Queue<Action> _held = [];

    public SimulatedProcess(Scheduler scheduler) => (_scheduler, Time) = (scheduler, new ProcessTime(this, scheduler.Time));

    public TimeProvider Time { get; }

    /// <summary>How far its monotonic clock is ahead of the scheduler's.</summary>
    public TimeSpan ClockOffset { get; set; }

    /// <summary>The one thread that may run now.</summary>
    public int ThreadId { get; set; } = Environment.CurrentManagedThreadId;

    public Action? OnKill { get; set; }

    public bool IsFrozen { get; private set; }

    public bool IsDead { get; private set; }

    /// <summary>The stack of work that has gone through the thread pool; null for none. The seed then no longer decides the course.</summary>
    public string? Escape { get; private set; }

    /// <summary>Calls a library that leaves the context. Within one, its continuations would go to the thread pool.</summary>
    public static T Outside<T>(Func<T> call)
    {
        var context = Current;
        SetSynchronizationContext(null);
        try
        {
            return call();
        }
        finally
        {
            SetSynchronizationContext(context);
        }
    }

    /// <inheritdoc cref="Outside{T}"/>
    public static void Outside(Action call) =>
        Outside(() =>
        {
            call();
            return true;
        });

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (Environment.CurrentManagedThreadId != ThreadId)
        {
            Escape ??= Environment.StackTrace;
            return;
        }

        _scheduler.Post(() => Run(() => d(state)));
    }

    /// <summary>Starts work. Its failure ends the simulation.</summary>
    public void Start(Func<Task> work) => Post(_ => _ = ReportAsync(work), null);

    /// <summary>Starts the heartbeat of a server.</summary>
    public PauseWatch WatchPauses()
    {
        PauseWatch pauses = new(Time);
        Start(async () =>
        {
            while (true)
            {
                await Task.Delay(PauseWatch.BeatInterval, Time);
                pauses.Beat(Time.GetTimestamp());
            }
        });
        return pauses;
    }

    public void Freeze() => IsFrozen = true;

    public void Thaw()
    {
        IsFrozen = false;
        while (_held.TryDequeue(out var action))
        {
            _scheduler.Post(() => Run(action));
        }
    }

    public void Kill()
    {
        IsDead = true;
        OnKill?.Invoke();
    }

    /// <summary>Runs an action now, or when the process goes on.</summary>
    public void Run(Action action)
    {
        if (IsFrozen)
        {
            _held.Enqueue(action);
        }
        else if (!IsDead)
        {
            var outer = Current;
            SetSynchronizationContext(this);
            action();
            SetSynchronizationContext(outer);
        }
    }

    private async Task ReportAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failure)
        {
            _scheduler.Post(() => ExceptionDispatchInfo.Throw(failure));
        }
    }

    private sealed class ProcessTime(SimulatedProcess process, TimeProvider time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() =>
            time.GetTimestamp() + (long)(process.ClockOffset.TotalSeconds * TimestampFrequency);

        public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(_ => process.Run(() => callback(state)), null, dueTime, period);
    }
}
