using System.Net;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Lab.Simulation;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>Lets all that the CQL client sends pass a cable. A request then arrives after a cut, although the client has given up on it.</summary>
internal sealed class CableTransport(ITransport lab, Cable cable, Scheduler scheduler) : ITransport
{
    public ITransportConnection Connect(IPEndPoint endpoint, ITransportHandler handler, TimeSpan timeout)
    {
        Connection connection = new(handler, cable, scheduler);
        connection.Inner = lab.Connect(endpoint, connection, timeout);
        return connection;
    }

    private sealed class Connection(ITransportHandler client, Cable cable, Scheduler scheduler)
        : ITransportConnection,
            ITransportHandler
    {
        private readonly CqlOutput _taken = new();
        private readonly Queue<byte[]> _arrived = [];
        private bool _isOpen;
        private bool _isOver;

        public ITransportConnection Inner { get; set; } = null!;

        public void Flush()
        {
            while (_isOpen && !_isOver && client.TakeOutput(_taken))
            {
                var bytes = _taken.WrittenSpan.ToArray();
                _taken.Clear();
                cable.Send(() =>
                {
                    _arrived.Enqueue(bytes);
                    Inner.Flush();
                });
            }
        }

        public void Close(string reason)
        {
            if (!_isOver)
            {
                _isOver = true;
                cable.Send(() => Inner.Close(reason));
                scheduler.Post(() => client.Closed(reason));
            }
        }

        public void Opened()
        {
            if (!_isOver)
            {
                _isOpen = true;
                client.Opened();
                Flush();
            }
        }

        public Memory<byte> ReceiveMemory() => _isOver ? new byte[4096] : client.ReceiveMemory();

        public void Received(int count)
        {
            if (!_isOver)
            {
                client.Received(count);
            }
        }

        public bool TakeOutput(CqlOutput output)
        {
            var hasOutput = _arrived.TryDequeue(out var bytes);
            output.Bytes(bytes);
            return hasOutput;
        }

        public void Closed(string reason)
        {
            if (!_isOver)
            {
                _isOver = true;
                client.Closed(reason);
            }
        }
    }
}
