using Holdfast.Naming;
using static System.FormattableString;

namespace Holdfast.Admin;

/// <summary>Findings about the keys that lists leave out, and about a change of the listing key.</summary>
internal static class ListingFindings
{
    /// <param name="namesPreviousKey">Without <c>listing.previous_key_file</c>, a previous secret is the one in the data folder.</param>
    public static IEnumerable<Finding> Of(ListingReport? report, bool namesPreviousKey) =>
        new[] { OfUnlisted(report), namesPreviousKey ? OfPreviousKey(report) : OfOwnSecret(report) }
            .OfType<string>()
            .Select(text => new Finding(Impact.Warning, text));

    public static string Keys(long count) => count == 1 ? "1 key" : Invariant($"{count:N0} keys");

    private static string? OfUnlisted(ListingReport? report)
    {
        if (report is not { Unlisted: > 0 })
        {
            return null;
        }

        var end =
            report.UnlistedWithoutTtl == 0
                ? "All of them have a TTL."
                : $"{Keys(report.UnlistedWithoutTtl)} among them would never expire: 'holdfast sessions expire-unlisted 30d' gives such keys a TTL.";
        return $"SCAN and KEYS leave out {Keys(report.Unlisted)}. Each becomes listable at its next read or write. {end} "
            + "If you have replaced listing.key_file, name the old file in listing.previous_key_file instead.";
    }

    private static string? OfOwnSecret(ListingReport? report) =>
        report?.NeedsPreviousKey switch
        {
            true =>
                $"Keep the file LISTING, which lists {Keys(report.OfPreviousKey)}. Keys get the new secret in the background.",
            false => "No key needs the file LISTING any more. Delete it from the data folder, and restart.",
            null => null,
        };

    private static string? OfPreviousKey(ListingReport? report) =>
        report?.NeedsPreviousKey switch
        {
            true =>
                $"Keep listing.previous_key_file, which lists {Keys(report.OfPreviousKey)}. Keys get the new secret in the background, once all instances have it.",
            false => "No key needs listing.previous_key_file any more. Remove the setting when all instances say so.",
            null => null,
        };
}
