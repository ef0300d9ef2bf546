using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>Keeps what a store logs.</summary>
internal sealed class LoggedLines : ILogger<EmbeddedSessionStore>
{
    private readonly ConcurrentQueue<(LogLevel Level, string Text)> _lines = new();

    public string[] At(LogLevel level) => [.. _lines.Where(line => line.Level == level).Select(line => line.Text)];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => _lines.Enqueue((logLevel, formatter(state, exception)));
}
