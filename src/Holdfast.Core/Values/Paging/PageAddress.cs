namespace Holdfast.Values.Paging;

/// <summary>Names one version of a page. The bytes at an address never change, so a cache of pages needs no invalidation.</summary>
/// <remarks>
/// A page with another stamp than its parent expects is a conflict if the root has changed, and damage otherwise. Keeping old
/// versions for readers would leave several pages of garbage for each login.
/// </remarks>
/// <param name="Number">The page's place in its collection, from 1 on. A new version overwrites the old one there.</param>
/// <param name="Stamp">A random number of the commit that has written this version.</param>
public readonly record struct PageAddress(long Number, long Stamp);
