namespace Holdfast.Values;

/// <summary>Counts the memory that a value takes beside its stored bytes.</summary>
public interface IMemoryMeter
{
    /// <summary>Counts nothing. For work that no client can repeat at will.</summary>
    static IMemoryMeter None { get; } = new Unmetered();

    /// <summary>Call this before the allocation. It throws if there is no room.</summary>
    void Hold(long bytes);

    /// <summary>Throws before a long work begins, if there is no room for what the work is going to hold.</summary>
    void DemandRoom(long bytes) { }

    private sealed class Unmetered : IMemoryMeter
    {
        public void Hold(long bytes) { }
    }
}
