using System.Diagnostics.Metrics;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Telemetry;

public sealed class RequestDurationsTests : IDisposable
{
    private static readonly CqlStatement s_get = new("get", "SELECT value FROM kask.values WHERE key = ?", ConsistencyLevel.LocalQuorum);
    private static readonly CqlStatement s_ask = new("ask", "SELECT ttl(value) FROM kask.values WHERE key = ?", ConsistencyLevel.LocalQuorum);
    private static readonly CqlStatement s_set = new("set", "INSERT INTO kask.values (key) VALUES (?)", ConsistencyLevel.LocalQuorum);

    private readonly Meter _meter = new(nameof(RequestDurationsTests));
    private readonly RequestDurations _latency;

    public RequestDurationsTests()
    {
        _latency = new RequestDurations(new ClusterLock(TimeProvider.System, NullLogger.Instance), [s_get, s_ask, s_set]);
        _latency.Register(_meter);
    }

    public void Dispose() => _meter.Dispose();

    [Fact]
    public void Whoever_listens_is_told_of_each_request_from_then_on_and_once()
    {
        List<(object?, double)> told = [];
        Add(0, CqlOutcome.Success, 0.002, 0.002);
        _latency.Flush();
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter == _meter)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) => told.Add((tags[1].Value, seconds)));
        listener.Start();
        Add(0, CqlOutcome.Success, 0.002, 0.004);
        Add(2, CqlOutcome.Success, 0.02);

        _latency.Flush();
        _latency.Flush();

        Assert.Equal([("SELECT", 0.003), ("SELECT", 0.003), ("INSERT", 0.02)], told);
    }

    private void Add(int statement, CqlOutcome outcome, params double[] seconds)
    {
        foreach (double one in seconds)
        {
            _latency.Add(statement, outcome, TimeSpan.FromSeconds(one));
        }
    }
}
