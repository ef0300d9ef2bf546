namespace Holdfast.Users.Sampling;

/// <summary>A part of the sample with its own rate. An id is chosen by its hash, so all requests for that id are seen.</summary>
internal sealed class Stratum
{
    public const int Capacity = 1_024;

    private const int MaxHalvings = 24;

    private volatile int _halvings;
    private int _count;

    /// <summary>For how many keys each watched one stands.</summary>
    public long Weight => 1L << _halvings;

    public bool Covers(ulong id) => id <= ulong.MaxValue >> _halvings;

    /// <summary>The rate adapts once a second. In between, twice the capacity is the limit.</summary>
    public bool HasRoom => _count < 2 * Capacity;

    public void NoteAdded() => _count++;

    public void Adapt(int count)
    {
        _count = count;
        _halvings = Math.Clamp(_halvings + (count > Capacity ? 1 : 0) - (count < Capacity / 8 ? 1 : 0), 0, MaxHalvings);
    }
}
