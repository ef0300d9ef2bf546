using System.Diagnostics;

namespace Holdfast.Telemetry.Logging;

/// <summary>Logs to standard output. This folder contains the formats, the limit for repeated lines, and the output queue.</summary>
/// <param name="format">Returns an entry that ends with a line feed.</param>
internal sealed class ConsoleLoggerProvider(Func<LogLine, byte[]> format, ConsoleLogWriter queue, TimeProvider time) : ILoggerProvider, ILogger
{
    private readonly LogRateLimiter _repeated = new();
    private readonly long[] _counts = new long[(int)LogLevel.None];

    /// <summary>Messages of this level since the start, written or not.</summary>
    public long Count(LogLevel level) => Interlocked.Read(ref _counts[(int)level]);

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        // Kestrel logs a refused request body as an error of the application. The endpoint has already logged and counted this request.
        if (!IsEnabled(logLevel) || exception is BadHttpRequestException)
        {
            return;
        }

        Interlocked.Increment(ref _counts[(int)logLevel]);
        Summarise();
        var text = formatter(state, null);
        if (_repeated.Admit(text, logLevel))
        {
            queue.Add(format(new(
                text, logLevel, time.GetUtcNow(), state as IReadOnlyList<KeyValuePair<string, object?>>, exception, Activity.Current?.TraceId.ToHexString())));
        }
    }

    /// <summary>Logs how many lines were suppressed before the current second. Called about once a second.</summary>
    public void Summarise() => Summarise(time.GetUtcNow());

    /// <summary>Does not dispose the queue.</summary>
    public void Dispose() => Summarise(DateTimeOffset.MaxValue);

    /// <summary>Adds this provider, and sets which messages are logged at all.</summary>
    public void AddTo(ILoggingBuilder logging, LogLevel minimum)
    {
        logging.AddProvider(this);
        logging.SetMinimumLevel(minimum);

        // The framework quotes request lines and paths, which hold keys, in its debug and information texts.
        var framework = minimum > LogLevel.Warning ? minimum : LogLevel.Warning;
        logging.AddFilter("Microsoft", framework);
        logging.AddFilter("System", framework);
        logging.AddFilter("OpenTelemetry", framework);

        // The host logs a failed start with its stack. The command line explains the failure.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);

        // Enabled at any level, this category makes hosting create an Activity and a log scope for each request.
        logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
    }

    private void Summarise(DateTimeOffset now)
    {
        foreach (var (text, level, count) in _repeated.Collect(now))
        {
            queue.Add(format(new($"{text} ({count} more like this in one second)", level, time.GetUtcNow())));
        }
    }
}
