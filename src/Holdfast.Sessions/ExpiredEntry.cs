namespace Holdfast.Sessions;

/// <summary>What a store still knows of an entry that has expired.</summary>
/// <param name="TtlSeconds">As <see cref="Entry.TtlSeconds"/>.</param>
internal sealed record ExpiredEntry(long AtMs, int TtlSeconds);
