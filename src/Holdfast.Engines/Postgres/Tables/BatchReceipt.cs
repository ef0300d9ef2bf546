namespace Holdfast.Engines.Postgres.Tables;

/// <summary>A row of <c>holdfast_receipts</c>. A copy of the database with this row also has all earlier writes.</summary>
/// <remarks>
/// Only the receipts of batches that may be logouts tell whether a copy is complete, because the service's own entries and renewals
/// change all the time. The writers of those other batches have a prefix. Holdfast 0.3 gives it to none, so all its batches count.
/// <para>
/// The writer of a possible logout starts with the period of its batch's deadline. So the primary key finds the recent receipts, however
/// many dead rows the table has. An index on <c>written_at</c> would grow with each commit, which a full disk does not allow.
/// </para>
/// </remarks>
internal sealed record BatchReceipt(long Writer, long Batch, DateTimeOffset WrittenAt)
{
    /// <summary>The rows of batches that may be logouts, the newest first.</summary>
    public const string OfLogoutsSql = "writer >> 48 <> x'4846'::integer ORDER BY written_at DESC";

    private const long HarmlessPrefix = 0x4846;
    private const int PrefixShift = 48;

    /// <summary>With 16 bits for the period, these writers lie between 0 and the harmless ones. The periods repeat after 11 days.</summary>
    private const int PeriodShift = 46;
    private const long Periods = 1 << 16;
    private const long PeriodMs = 15_000;

    /// <summary>Allows for a batch that ends after its deadline, and for a correction of the clock.</summary>
    private const long SlackMs = 10_000;

    /// <summary>No batch is in flight for longer.</summary>
    private const long LongestTimeoutMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The sweeper may remove a receipt that is older than this.</summary>
    private const long KeptForMs = 2 * TimeSpan.MillisecondsPerHour;

    /// <summary>The highest writer that has a period.</summary>
    public const long LastDatedWriter = (Periods << PeriodShift) - 1;

    public bool MayBeLogout => Writer >> PrefixShift != HarmlessPrefix;

    /// <summary>True if a server that lacks this receipt may still have its write.</summary>
    public bool MayBeSweptAt(long nowMs) => nowMs - WrittenAt.ToUnixTimeMilliseconds() > KeptForMs;

    /// <param name="id">Random.</param>
    public static long HarmlessWriter(long id) => (HarmlessPrefix << PrefixShift) | (id & ((1L << PrefixShift) - 1));

    /// <summary>The writer of possible logouts that keeps one row. Versions 0.4 and 0.5 have no other.</summary>
    /// <param name="id">Random.</param>
    public static long UndatedWriter(long id) => id | long.MinValue;

    /// <param name="id">Random. 0 gives the first writer of the period, and -1 the last.</param>
    public static long DatedWriter(long id, long deadlineMs) =>
        (((deadlineMs / PeriodMs) & (Periods - 1)) << PeriodShift) | (id & ((1L << PeriodShift) - 1));

    /// <summary>Returns ranges that include the writer of each possible logout since that time.</summary>
    public static (long First, long Last)[] WritersSince(long sinceMs, long nowMs)
    {
        (long fromMs, long untilMs) = (Math.Min(sinceMs, nowMs) - SlackMs, Math.Max(sinceMs, nowMs) + LongestTimeoutMs);
        (long first, long last) =
            untilMs - fromMs < (Periods - 1) * PeriodMs
                ? (DatedWriter(0, fromMs), DatedWriter(-1, untilMs))
                : (0, LastDatedWriter);
        (long, long)[] dated = first <= last ? [(first, last)] : [(0, last), (first, LastDatedWriter)];
        return
        [
            (long.MinValue, -1),
            .. dated,
            (LastDatedWriter + 1, HarmlessWriter(0) - 1),
            (HarmlessWriter(-1) + 1, long.MaxValue),
        ];
    }
}
