using Holdfast.Engines.Postgres.Tables;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class ReceiptTests
{
    private const long Minute = TimeSpan.MillisecondsPerMinute;
    private const long Day = TimeSpan.MillisecondsPerDay;

    [Theory]
    [InlineData(0L)]
    [InlineData(-1L)]
    public void The_search_has_each_later_logout_and_no_old_one_also_where_the_periods_repeat(long id)
    {
        for (long now = 20_000 * Day; now < 20_012 * Day; now += 7 * Minute)
        {
            long since = now - (10 * Minute);
            Assert.True(Finds(BatchReceipt.DatedWriter(id, since), since, now));
            Assert.True(Finds(BatchReceipt.DatedWriter(id, now + (10 * Minute)), since, now));
            Assert.True(Finds(BatchReceipt.DatedWriter(id, now - (5 * Day)), now - (12 * Day), now));
            Assert.True(Finds(BatchReceipt.UndatedWriter(id), since, now));
            Assert.False(Finds(BatchReceipt.DatedWriter(id, since - Minute), since, now));
            Assert.False(Finds(BatchReceipt.HarmlessWriter(id), 0, now));
            Assert.True(new BatchReceipt(BatchReceipt.DatedWriter(id, now), 1, default).MayBeLogout);
        }
    }

    private static bool Finds(long writer, long sinceMs, long nowMs) =>
        Array.Exists(BatchReceipt.WritersSince(sinceMs, nowMs), range => writer >= range.First && writer <= range.Last);
}
