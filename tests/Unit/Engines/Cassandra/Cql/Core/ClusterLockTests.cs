using Holdfast.Engines.Cassandra.Cql.Core;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Core;

public sealed class ClusterLockTests
{
    /// <summary>A dropped action leaves its caller waiting for ever.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_action_that_throws_is_logged_and_the_actions_after_it_run(bool logThrows)
    {
        ExceptionLogger log = new(logThrows);
        ClusterLock core = new(TimeProvider.System, log);
        int run = 0;
        core.Enter();
        core.Defer(new DeferredAction(() => run++));
        core.Defer(new DeferredAction(() => throw new InvalidOperationException("a bug")));
        core.Defer(new DeferredAction(() => run++));

        core.Exit();

        Assert.Equal(2, run);
        Assert.Equal(["a bug"], log.Messages);
    }

    private sealed class ExceptionLogger(bool throws) : ILogger
    {
        public List<string?> Messages { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            Messages.Add(exception?.Message);
            if (throws)
            {
                throw new IOException("the log's disk is full");
            }
        }
    }
}
