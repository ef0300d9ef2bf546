using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Telemetry.Writers;

/// <summary>Keeps the writers with the most writes in bounded memory, as the summary of Misra and Gries does.</summary>
/// <remarks>
/// A writer's count is never too high, and too low by at most all writes divided by <see cref="Capacity"/>. The missing writes count
/// as "others" of the same caller, so the sums are exact. Nothing is allocated once the tables have grown.
/// <para>A metric with the client's address as its label would grow without a limit.</para>
/// </remarks>
internal sealed class HeavyWriters
{
    public const int Capacity = 128;
    public const int MaxRests = 32;

    private readonly Dictionary<Writer, (long Weight, WriteTally Tally)> _kept = [];
    private readonly Dictionary<Writer, WriteTally> _rests = [];

    /// <summary>A writer leaves when its weight is no higher. Raising this subtracts from all weights at once.</summary>
    private long _floor;

    public IEnumerable<KeyValuePair<Writer, WriteTally>> All =>
        _kept.Select(kept => KeyValuePair.Create(kept.Key, kept.Value.Tally)).Concat(_rests);

    public void Add(in Writer writer, in WriteTally tally)
    {
        ref var kept = ref CollectionsMarshal.GetValueRefOrNullRef(_kept, writer);
        if (!Unsafe.IsNullRef(ref kept))
        {
            kept = (kept.Weight + tally.Writes, kept.Tally + tally);
            return;
        }

        var weight = _floor + tally.Writes;
        if (_kept.Count == Capacity)
        {
            RaiseFloor(atMost: weight);
        }

        if (weight > _floor)
        {
            _kept.Add(writer, (weight, tally));
        }
        else
        {
            AddToRest(writer, tally);
        }
    }

    public void Clear()
    {
        _kept.Clear();
        _rests.Clear();
        _floor = 0;
    }

    /// <summary>Each call takes weight from all writers, which earlier writes have paid for. So a write costs constant time on average.</summary>
    private void RaiseFloor(long atMost)
    {
        _floor = atMost;
        foreach (var (_, kept) in _kept)
        {
            _floor = Math.Min(_floor, kept.Weight);
        }

        foreach (var (writer, kept) in _kept)
        {
            if (kept.Weight == _floor)
            {
                _kept.Remove(writer);
                AddToRest(writer, kept.Tally);
            }
        }
    }

    private void AddToRest(in Writer writer, in WriteTally tally)
    {
        var rest = writer.ToRest();
        rest = _rests.Count < MaxRests || _rests.ContainsKey(rest) ? rest : Writer.Rest;
        CollectionsMarshal.GetValueRefOrAddDefault(_rests, rest, out _) += tally;
    }
}
