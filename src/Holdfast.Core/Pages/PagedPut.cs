using Holdfast.Storage;
using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>What one commit stores of a paged collection.</summary>
/// <param name="Root">The value for the collection's key.</param>
/// <param name="Changes">They concern the service's own entries, and must be in the commit of the root.</param>
/// <param name="Writes">Has the pages for the cache, which may not be all.</param>
public sealed record PagedPut(long Collection, EntryKind Kind, byte[] Root, List<Change> Changes, PageWrites Writes);
