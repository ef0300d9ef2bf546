using Holdfast.Engines.Embedded.Clock;

namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>Keeps expired entries for <c>sessions.history</c> only while the disk has room for the store to double.</summary>
/// <param name="spareBytes">The free space above <c>min_free_bytes</c>.</param>
/// <param name="isBoundNearer">Whether <c>max_bytes</c> limits the room, and not the disk.</param>
internal sealed partial class HistoryRoom(
    ExpiryClock clock,
    Func<long> spareBytes,
    Func<long> storeBytes,
    Func<bool> isBoundNearer,
    ILogger logger
)
{
    private readonly TimeSpan _history = clock.History;

    /// <param name="isShort">Whether the store refuses values for lack of space.</param>
    public void Check(bool isShort)
    {
        // The history needs more room to return than to stay, so that it does not come and go with each compaction.
        bool isKept = clock.History > TimeSpan.Zero;
        bool hasRoom = !isShort && spareBytes() > storeBytes() * (isKept ? 1 : 2);
        if (isKept && !hasRoom)
        {
            HistoryGivenUp(logger, isBoundNearer() ? "Raise storage.embedded.max_bytes" : "Free some space on its disk");
        }

        clock.History = hasRoom ? _history : TimeSpan.Zero;
    }

    [LoggerMessage(
        240,
        LogLevel.Warning,
        "The store has no room to double, so expired sessions are not kept for sessions.history, and "
            + "'holdfast sessions why' may call them unknown. {Remedy}"
    )]
    private static partial void HistoryGivenUp(ILogger logger, string remedy);
}
