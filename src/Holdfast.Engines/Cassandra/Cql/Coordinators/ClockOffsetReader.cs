using System.Buffers.Binary;
using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>Measures how far the clocks of the coordinators are ahead of ours. Only operators use the result.</summary>
internal sealed class ClockOffsetReader(ClusterLock core, TimeProvider time)
{
    private const string Question = "SELECT now() FROM system.local WHERE key = 'local'";

    // Timeuuids count 100 ns intervals since the Gregorian reform (RFC 9562). This is 1970.
    private const long UnixEpoch = 0x01B21DD213814000;

    /// <summary>After a longer round trip, the result could be wrong by more than half of this.</summary>
    private static readonly TimeSpan s_roundTripMax = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private TimeSpan _next;

    /// <summary>Once a second: asks coordinators with an unknown offset. Every 10 seconds, it asks all of them.</summary>
    public void Tick(IEnumerable<Coordinator> coordinators)
    {
        bool isDue = core.Now >= _next;
        _next = isDue ? core.Now + s_interval : _next;
        foreach (Coordinator coordinator in coordinators)
        {
            if ((isDue || coordinator.ClockOffset is null) && coordinator.Connection is { HasRoom: true } connection
                && connection.TryTake(new Reading(coordinator, core, time), out short stream))
            {
                RequestWriter.Query(connection.Output, connection.Version, stream, Question, ConsistencyLevel.One);
                connection.Flush();
            }
        }
    }

    private sealed class Reading(Coordinator coordinator, ClusterLock core, TimeProvider time) : PendingResponse
    {
        private readonly DateTimeOffset _sent = time.GetUtcNow();

        public override void OnResponse(CqlConnection connection, in Envelope response)
        {
            TimeSpan roundTrip = time.GetUtcNow() - _sent;
            if (response.Opcode != Opcode.Result)
            {
                return;
            }

            using CqlRows rows = ResponseReader.ReadRows(response);
            if (rows.Read() && rows.Column(0).Length == 16 && roundTrip >= TimeSpan.Zero && roundTrip <= s_roundTripMax)
            {
                ClockReading reading = ClockReading.Of(_sent, roundTrip, TimeOf(rows.Column(0)), core.Now);
                coordinator.Clock = reading.OrBetter(coordinator.Clock);
            }
        }

        public override void Lost(CqlConnection connection, string reason)
        {
        }

        private static DateTimeOffset TimeOf(ReadOnlySpan<byte> timeuuid)
        {
            long low = BinaryPrimitives.ReadUInt32BigEndian(timeuuid);
            long middle = BinaryPrimitives.ReadUInt16BigEndian(timeuuid[4..]);
            long high = BinaryPrimitives.ReadUInt16BigEndian(timeuuid[6..]) & 0x0FFF;
            return DateTimeOffset.UnixEpoch.AddTicks(((high << 48) | (middle << 32) | low) - UnixEpoch);
        }
    }
}
