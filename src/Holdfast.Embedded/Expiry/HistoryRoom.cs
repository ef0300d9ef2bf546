using Holdfast.Embedded.Clock;
using Microsoft.Extensions.Logging;

namespace Holdfast.Embedded.Expiry;

/// <summary>Keeps expired entries for <c>sessions.history</c> only while the disk has room for the store to double.</summary>
/// <param name="spareBytes">The free space above <c>min_free_bytes</c>.</param>
internal sealed partial class HistoryRoom(ExpiryClock clock, Func<long> spareBytes, Func<long> storeBytes, ILogger logger)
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
            HistoryGivenUp(logger);
        }

        clock.History = hasRoom ? _history : TimeSpan.Zero;
    }

    [LoggerMessage(
        240,
        LogLevel.Warning,
        "The disk has no room for the store to double, so expired sessions are not kept for sessions.history, and "
            + "'holdfast sessions why' may call them unknown. Free some space"
    )]
    private static partial void HistoryGivenUp(ILogger logger);
}
