namespace Holdfast.Telemetry;

/// <summary>The last notable log lines, kept in memory for operators. Lines about a single request are left out.</summary>
internal sealed class RecentEvents(TimeProvider time) : ILoggerProvider, ILogger
{
    public const int Capacity = 200;

    private readonly Lock _lock = new();
    private readonly LinkedList<RecentEvent> _events = [];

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

            _events.AddLast(added);
            if (_events.Count > Capacity)
            {
                _events.RemoveFirst();
            }
        }
    }

    public void Dispose() => _events.Clear();
}

/// <param name="At">When the line was logged; the last time, if it was logged several times in a row.</param>
/// <param name="Count">How often it was logged in a row.</param>
internal sealed record RecentEvent(DateTimeOffset At, string Level, string Text, int Count);
