namespace Holdfast.Telemetry.Writers;

/// <summary>A sum of writes. Each value that is stored is one write. Renewals and deletes are none.</summary>
/// <param name="Bytes">The sizes of the values. An edit of a collection stores all of it.</param>
/// <param name="NewKeys">The writes of a key that was missing.</param>
/// <param name="UnknownKeys">The writes of a key that was not read before, so that it may be new.</param>
public readonly record struct WriteTally(long Writes, long Bytes, long NewKeys, long UnknownKeys)
{
    /// <param name="isNew">Null if only another read could tell.</param>
    public static WriteTally One(long bytes, bool? isNew) => new(1, bytes, isNew is true ? 1 : 0, isNew is null ? 1 : 0);

    public static WriteTally operator +(WriteTally one, WriteTally other) =>
        new(one.Writes + other.Writes, one.Bytes + other.Bytes, one.NewKeys + other.NewKeys, one.UnknownKeys + other.UnknownKeys);
}
