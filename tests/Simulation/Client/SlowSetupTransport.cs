using System.Net;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Lab.Simulation;

namespace Holdfast.Simulation.Tests.Client;

/// <summary>Delays the steps by which a connection becomes ready, and counts connections and logins. For protocol v4.</summary>
internal sealed class SlowSetupTransport(ITransport honest, Scheduler scheduler) : ITransport
{
    private const int OpcodeAt = 4;

    /// <summary>How many seconds a node needs for a request.</summary>
    public Func<IPEndPoint, Opcode, double> Delay { get; set; } = static (_, _) => 0;

    public List<IPEndPoint> Connections { get; } = [];

    public List<IPEndPoint> Logins { get; } = [];

    public ITransportConnection Connect(IPEndPoint endpoint, ITransportHandler handler, TimeSpan timeout)
    {
        Connections.Add(endpoint);
        Actor actor = new(this, scheduler, endpoint, handler);
        return actor.Wire = honest.Connect(endpoint, actor, timeout);
    }

    private sealed class Actor(SlowSetupTransport transport, Scheduler scheduler, IPEndPoint node, ITransportHandler handler)
        : ITransportHandler
    {
        private readonly CqlOutput _taken = new();
        private readonly Queue<byte[]> _due = new();

        public ITransportConnection? Wire { get; set; }

        public void Opened() => handler.Opened();

        public Memory<byte> ReceiveMemory() => handler.ReceiveMemory();

        public void Received(int count) => handler.Received(count);

        public void Closed(string reason) => handler.Closed(reason);

        public bool TakeOutput(CqlOutput output)
        {
            _taken.Clear();
            if (handler.TakeOutput(_taken))
            {
                Hold(_taken.WrittenSpan.ToArray());
            }

            while (_due.TryDequeue(out byte[]? bytes))
            {
                output.Bytes(bytes);
            }

            return output.Length > 0;
        }

        private void Hold(byte[] bytes)
        {
            Opcode opcode = (Opcode)bytes[OpcodeAt];
            if (opcode == Opcode.AuthResponse)
            {
                transport.Logins.Add(node);
            }

            scheduler.After(TimeSpan.FromSeconds(transport.Delay(node, opcode)), () =>
            {
                _due.Enqueue(bytes);
                Wire!.Flush();
            });
        }
    }
}
