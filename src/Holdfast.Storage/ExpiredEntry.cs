namespace Holdfast.Storage;

/// <summary>What a store still knows of an entry that has expired.</summary>
/// <param name="TtlSeconds">As <see cref="Entry.TtlSeconds"/>.</param>
public sealed record ExpiredEntry(long AtMs, int TtlSeconds);
