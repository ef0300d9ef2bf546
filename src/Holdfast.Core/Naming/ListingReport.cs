namespace Holdfast.Naming;

/// <summary>What the last walk over all keys has found.</summary>
/// <param name="Unlisted">The keys that lists leave out.</param>
/// <param name="UnlistedWithoutTtl">Those of them that never expire.</param>
/// <param name="OfPreviousKey">The keys that only <c>listing.previous_key_file</c> lists.</param>
/// <param name="NeedsPreviousKey">Whether that setting must stay; null without it.</param>
public sealed record ListingReport(long Unlisted, long UnlistedWithoutTtl, long OfPreviousKey, bool? NeedsPreviousKey);
