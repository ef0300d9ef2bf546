namespace Holdfast.Postgres.Tables;

/// <summary>A row of <c>holdfast_receipts</c>. A copy of the database with this row also has all earlier writes.</summary>
/// <remarks>
/// Only the receipts of batches that may be logouts tell whether a copy is complete, because the service's own entries and renewals
/// change all the time. The writers of those other batches have a prefix. Holdfast 0.3 gives it to none, so all its batches count.
/// </remarks>
internal sealed record Receipt(long Writer, long Batch, DateTimeOffset WrittenAt)
{
    /// <summary>The rows of batches that may be logouts, the newest first.</summary>
    public const string OfLogoutsSql = "writer >> 48 <> x'4846'::integer ORDER BY written_at DESC";

    private const long HarmlessPrefix = 0x4846;
    private const int PrefixShift = 48;

    public bool MayBeLogout => Writer >> PrefixShift != HarmlessPrefix;

    /// <param name="id">Random.</param>
    public static long WriterOf(long id, bool mayLogOut) =>
        mayLogOut ? id | long.MinValue : (HarmlessPrefix << PrefixShift) | (id & ((1L << PrefixShift) - 1));
}
