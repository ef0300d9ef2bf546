namespace Holdfast.Observing;

/// <summary>Reads that found no key, by how the key had ended.</summary>
public sealed record MissCounts(long Expired, long Deleted, long Flushed, long Unknown);
