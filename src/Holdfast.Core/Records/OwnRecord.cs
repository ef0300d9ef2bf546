using Holdfast.Storage;

namespace Holdfast.Records;

/// <summary>One of Holdfast's own records, as it was read. Its changes fail if somebody has written it since.</summary>
/// <remarks>Kask's table has no versions. There, the last write of an existing record wins.</remarks>
/// <param name="Bytes">Null for a missing record.</param>
public readonly record struct OwnRecord(SessionKey Key, byte[]? Bytes, Entry Basis)
{
    /// <summary>Copies the entry's value, and disposes of it.</summary>
    public static OwnRecord Take(SessionKey key, Entry? entry)
    {
        using var value = entry?.Value;
        return new(key, value?.ToMemory().ToArray(), entry ?? default);
    }

    /// <summary>A put without a condition.</summary>
    /// <param name="endsAtMs">The expiry by the store's clock; 0 for never.</param>
    public static Change Put(SessionKey key, byte[] bytes, long endsAtMs) =>
        new(ChangeKind.Put, key) { Value = new(bytes), EndsAtMs = endsAtMs };

    /// <inheritdoc cref="Put" path="/param"/>
    public Change Replace(byte[] bytes, long endsAtMs) => IfUnchanged(Put(Key, bytes, endsAtMs));

    public Change Remove() => IfUnchanged(new(ChangeKind.Delete, Key));

    public Change IfUnchanged(Change change) =>
        change with
        {
            Condition = Bytes is null ? Condition.Absent : Condition.SameValue,
            Basis = Basis,
        };
}
