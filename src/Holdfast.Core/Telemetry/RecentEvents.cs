namespace Holdfast.Telemetry;

/// <summary>The last notable log lines, kept in memory for operators. Lines about a single request are left out.</summary>
public sealed class RecentEvents(TimeProvider time) : ILoggerProvider, ILogger
{
    /// <summary>The id of the log line about a flush.</summary>
    public const int FlushId = 772;

    public const int Capacity = 200;
    public const int MaxFlushes = 5;

    private readonly Lock _lock = new();
    private readonly LinkedList<RecentEvent> _events = [];
    private readonly Queue<LinkedListNode<RecentEvent>> _flushes = [];

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<RecentEvent> Read()
    {
        lock (_lock)
        {
            return [.. _events];
        }
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Information and not LogLevel.None;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel) || Telemetry.Log.IsAboutOneRequest(eventId.Id))
        {
            return;
        }

        RecentEvent added = new(time.GetUtcNow(), logLevel.ToString(), formatter(state, null), 1);
        lock (_lock)
        {
            if (_events.Last is { } last && last.Value.Text == added.Text)
            {
                last.Value = added with { Count = last.Value.Count + 1 };
                return;
            }

            var node = _events.AddLast(added);
            if (eventId.Id == FlushId)
            {
                MergeOldFlushes(node);
            }

            if (_events.Count > Capacity)
            {
                _events.RemoveFirst();
            }
        }
    }

    public void Dispose() => _events.Clear();

    /// <summary>A client can flush all day, each time with another text. The oldest line that stays counts the flushes before it.</summary>
    private void MergeOldFlushes(LinkedListNode<RecentEvent> added)
    {
        _flushes.Enqueue(added);
        if (_flushes.Count > MaxFlushes && _flushes.Dequeue() is { List: not null } oldest)
        {
            var next = _flushes.Peek();
            next.Value = next.Value with { Count = next.Value.Count + oldest.Value.Count };
            _events.Remove(oldest);
        }
    }
}

/// <param name="At">When the line was logged; the last time, if it was logged several times in a row.</param>
/// <param name="Count">How often it was logged in a row. The oldest flush also counts the earlier flushes.</param>
public sealed record RecentEvent(DateTimeOffset At, string Level, string Text, int Count);
