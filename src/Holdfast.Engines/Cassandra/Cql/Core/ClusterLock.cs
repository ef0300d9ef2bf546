using Holdfast.Engines.Cassandra.Cql.Telemetry;

namespace Holdfast.Engines.Cassandra.Cql.Core;

/// <summary>Something to do after the lock has been released.</summary>
internal interface IDeferredAction
{
    /// <summary>Runs once, on the thread that held the lock.</summary>
    void Run();
}

/// <summary>A rare deferred action that needs no class of its own.</summary>
internal sealed class DeferredAction(Action action) : IDeferredAction
{
    public void Run() => action();
}

/// <summary>
/// The one lock of a cluster's state, and its clock. Sending, completing requests and logging are deferred until the lock is released, so
/// that no code outside of the client runs under it. A thread must not enter it twice.
/// </summary>
/// <remarks>
/// A request holds the lock for less than a microsecond. A connection handles several responses each time, because one at a time
/// costs a read a fifth more processor time.
/// </remarks>
internal sealed class ClusterLock
{
    [ThreadStatic]
    private static Stack<List<IDeferredAction>>? t_spare;

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _origin;
    private List<IDeferredAction> _actions = [];

    /// <param name="time">The clock.</param>
    /// <param name="logger">Gets the exceptions of deferred actions.</param>
    public ClusterLock(TimeProvider time, ILogger logger)
    {
        _time = time;
        _logger = logger;
        _origin = time.GetTimestamp();
    }

    /// <summary>When the lock was entered, as time since this object was created. Never goes back.</summary>
    public TimeSpan Now { get; private set; }

    public Scope Enter()
    {
        TimeSpan now = _time.GetElapsedTime(_origin);
        _lock.Enter();
        Now = now > Now ? now : Now;
        return new Scope(this);
    }

    /// <summary>Enters without a look at the clock, which is most of the cost. <see cref="Now"/> stays as it was.</summary>
    public void EnterUntimed() => _lock.Enter();

    /// <summary>Runs the action after the lock is released, in the order of these calls.</summary>
    public void Defer(IDeferredAction action) => _actions.Add(action);

    public void Exit()
    {
        if (_actions.Count == 0)
        {
            _lock.Exit();
            return;
        }

        Stack<List<IDeferredAction>> spare = t_spare ??= new Stack<List<IDeferredAction>>();
        List<IDeferredAction> actions = _actions;
        _actions = spare.Count > 0 ? spare.Pop() : [];
        _lock.Exit();
        foreach (IDeferredAction action in actions)
        {
            RunSafely(action);
        }

        actions.Clear();
        spare.Push(actions);
    }

    /// <summary>Logs an exception of the action. Thrown on, an exception would drop the actions of other requests or end the process.</summary>
    public void RunSafely(IDeferredAction action)
    {
        try
        {
            action.Run();
        }
        catch (Exception failure)
        {
            try
            {
                _logger.ActionFailed(failure);
            }
            catch (Exception)
            {
                // A log provider that throws may be the reason of the first exception, too.
            }
        }
    }

    /// <summary>Exits the lock when it is disposed.</summary>
    public readonly ref struct Scope(ClusterLock entered)
    {
        public void Dispose() => entered.Exit();
    }
}
