using System.Globalization;
using System.Text;
using Holdfast.Engines.Cassandra.Cql.Routing;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>One key for each replica set. It begins with NUL, so that no user can have it.</summary>
internal sealed class ProbeKeys
{
    /// <summary>Draws before a set with a very small share of the ring is left without a probe.</summary>
    private const int DrawsMax = 100_000;

    private readonly byte[]?[] _keys;

    private ProbeKeys(byte[]?[] keys) => _keys = keys;

    public static ProbeKeys For(TokenMap ring, string instance)
    {
        byte[]?[] keys = new byte[]?[ring.ReplicaSets];
        int missing = keys.Length;
        for (int draw = 0; missing > 0 && draw < DrawsMax; draw++)
        {
            byte[] key = Draw(instance, draw);
            int set = ring.SetOf(Murmur3Partitioner.Of(key)).Value;
            if (keys[set] is null)
            {
                keys[set] = key;
                missing--;
            }
        }

        return new ProbeKeys(keys);
    }

    public static byte[] Draw(string instance, int number) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\0holdfast-probe/{instance}/{number}"));

    public byte[]? Of(ReplicaSetId set) => set.Value < _keys.Length ? _keys[set.Value] : null;
}

internal sealed class ProbeValues(byte[] key) : ICqlValues
{
    public ReadOnlySpan<byte> PartitionKey => key;

    public int Count => 1;

    public void Write(CqlValueWriter writer) => writer.WriteBytes(key);
}
