namespace Holdfast.Engines.Embedded;

/// <summary>
/// Decides whether a read of a table file may stay on a thread that many sockets share. From the page cache, the read costs less than a
/// change of threads. RocksDB cannot tell the page cache from the disk, so this goes by how long the last reads took.
/// </summary>
/// <remarks>
/// Threads may lose each other's updates. That only changes the thread of a read. Up to five slow reads in a row run on a socket
/// thread before reads move to the pool. If the disk stops during one of them, all sockets of that thread wait.
/// </remarks>
internal sealed class DiskPace(TimeProvider time)
{
    // Reads stay while fewer than one in nine is slow. After a start, the first ones leave.
    private const int MostCredit = 64;
    private const int NeededCredit = 32;
    private const int SlowReadCost = 8;

    private const long NoWrite = long.MaxValue;

    private static readonly TimeSpan s_slowRead = TimeSpan.FromMicroseconds(200);

    /// <summary>The disk may have stopped. A read that needs it would then stop all sockets of its thread.</summary>
    private static readonly TimeSpan s_hangingWrite = TimeSpan.FromMilliseconds(50);

    private int _credit;
    private long _writeBegan = NoWrite;

    public bool IsQuick => _credit >= NeededCredit && !IsWriteHanging;

    public bool IsWriteHanging =>
        Volatile.Read(ref _writeBegan) is not NoWrite and var began && time.GetElapsedTime(began) >= s_hangingWrite;

    /// <summary>Returns the argument for <see cref="EndRead"/>.</summary>
    public long BeginRead() => time.GetTimestamp();

    /// <summary>Call this only for a read that has found an entry. Most others need no file.</summary>
    public void EndRead(long began)
    {
        int credit = Math.Clamp(_credit + (time.GetElapsedTime(began) < s_slowRead ? 1 : -SlowReadCost), 0, MostCredit);
        if (credit != _credit)
        {
            _credit = credit;
        }
    }

    public void BeginWrite() => Volatile.Write(ref _writeBegan, time.GetTimestamp());

    public void EndWrite() => Volatile.Write(ref _writeBegan, NoWrite);
}
