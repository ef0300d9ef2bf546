namespace Holdfast.Engines.Embedded;

/// <summary>
/// Decides whether a read asks RocksDB's memory before it goes to the thread pool. Asking in vain costs a second search, so while most reads
/// need the disk, only few ask.
/// </summary>
/// <remarks>Threads may lose each other's updates. That only changes the thread of a read.</remarks>
internal sealed class MemoryOdds
{
    private const int MostCredit = 16;
    private const uint SampleEvery = 16;

    private int _credit = MostCredit;
    private uint _skipped;

    public bool IsWorthTrying() => _credit > 0 || ++_skipped % SampleEvery == 0;

    /// <summary>Returns its argument.</summary>
    public bool Note(bool wasInMemory)
    {
        int credit = Math.Clamp(_credit + (wasInMemory ? 1 : -1), 0, MostCredit);
        if (credit != _credit)
        {
            _credit = credit;
        }

        return wasInMemory;
    }
}
