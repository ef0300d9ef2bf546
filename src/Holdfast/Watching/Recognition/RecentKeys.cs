using Holdfast.Observing;

namespace Holdfast.Watching.Recognition;

/// <summary>Remembers a little of the keys outside the sample, so that the sessions of bots, which are never read again, get no further.</summary>
/// <remarks>Keys overwrite each other, without a lock. That can only cost a count.</remarks>
internal sealed class RecentKeys
{
    private readonly Cell[] _cells = new Cell[ushort.MaxValue + 1];

    /// <param name="isLeftByLogout">True if this use saves the key in place of a session that has logged out. That is no login.</param>
    /// <returns>Whether its last read was a hit, and the time of its creation if this instance has seen it.</returns>
    public (bool IsFound, long? CreatedAtMs) Note(ulong hash, in KeyUse use, bool isLeftByLogout, long nowMs)
    {
        ref var cell = ref _cells[(ushort)hash];
        var tag = (ushort)(hash >> 16);
        var known = cell.Tag == tag ? cell : default;
        var isFound = use.Read == KeyRead.None ? known.IsFound : use.Read == KeyRead.Hit;
        var isCreation = use.Write == KeyWrite.Save && !isFound && !isLeftByLogout;
        var second = isCreation ? (uint)(nowMs / TimeSpan.MillisecondsPerSecond) : known.CreatedInSecond;
        cell = new(tag, isFound, second);
        return (isFound, second == 0 ? null : second * TimeSpan.MillisecondsPerSecond);
    }

    private readonly record struct Cell(ushort Tag, bool IsFound, uint CreatedInSecond);
}
