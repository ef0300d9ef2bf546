using System.Net;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Core;

public sealed class TickTests
{
    /// <summary>Timeouts, reconnects and probes all depend on the ticks.</summary>
    [Fact]
    public async Task After_a_tick_that_throws_the_next_ones_run()
    {
        FailingTime time = new();
        CountingTransport transport = new();
        await using CqlCluster cluster = new(
            new CqlClusterOptions { ContactPoints = ["127.0.0.1"], Keyspace = "sessions" }, [], time, NullLoggerFactory.Instance, null, transport, new Random(1));
        cluster.Start();

        time.Fails = true;
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(0, transport.Connects);
        time.Fails = false;
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.NotEqual(0, transport.Connects);
    }

    private sealed class FailingTime : FakeTimeProvider
    {
        public bool Fails { get; set; }

        public override long GetTimestamp() => Fails ? throw new InvalidOperationException("a bug") : base.GetTimestamp();
    }

    private sealed class CountingTransport : ITransport, ITransportConnection
    {
        public int Connects { get; private set; }

        public ITransportConnection Connect(IPEndPoint endpoint, ITransportHandler handler, TimeSpan timeout)
        {
            Connects++;
            return this;
        }

        public void Flush()
        {
        }

        public void Close(string reason)
        {
        }
    }
}
