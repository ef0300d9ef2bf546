namespace Holdfast.Storage;

/// <summary>
/// A feature of a plain <see cref="IEntryStore"/>: it counts, lists and flushes the databases but 0, each time by a search of all their
/// entries. So only a client's own command may ask for it, and no metric or status.
/// </summary>
public interface ISlowListing : IKeyListing;
