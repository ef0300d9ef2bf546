using System.Net;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Lab;
using Holdfast.Simulation.Tests.Atomic;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>On a busy machine, the first handshakes and logins take seconds.</summary>
public sealed class SlowStartTests
{
    [Fact]
    public void A_slow_start_logs_no_outage()
    {
        using AtomicSite site = new() { Deadline = TimeSpan.FromSeconds(30) };

        var store = site.Open(new CassandraStoreOptions { Keyspace = "sessions" }, site.Lab.Time, new SlowTransport(site.Lab));
        var read = site.Await(store.GetAsync(new("first"u8.ToArray()), default).AsTask());
        site.Run(10);

        Assert.Equal(StoreStatus.NotFound, read.Status);
        Assert.DoesNotContain("cannot serve", site.Log, StringComparison.Ordinal);
    }

    private sealed class SlowTransport(SimulatedLab lab) : ITransport
    {
        public ITransportConnection Connect(IPEndPoint endpoint, ITransportHandler handler, TimeSpan timeout)
        {
            SlowHandshake slow = new(lab, handler);
            return slow.Connection = new LabTransport(lab.Clients).Connect(endpoint, slow, timeout);
        }
    }

    /// <summary>Sends nothing in the first 1.5 seconds.</summary>
    private sealed class SlowHandshake(SimulatedLab lab, ITransportHandler handler) : ITransportHandler
    {
        private bool _isOver;

        public ITransportConnection? Connection { get; set; }

        public void Opened()
        {
            handler.Opened();
            lab.Scheduler.After(TimeSpan.FromSeconds(1.5), () =>
            {
                _isOver = true;
                Connection!.Flush();
            });
        }

        public Memory<byte> ReceiveMemory() => handler.ReceiveMemory();

        public void Received(int count) => handler.Received(count);

        public void Closed(string reason) => handler.Closed(reason);

        public bool TakeOutput(CqlOutput output) => _isOver && handler.TakeOutput(output);
    }
}
