using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Move.Old;

/// <summary>What a key has in the old store.</summary>
/// <param name="Type">As TYPE answers.</param>
/// <param name="Bytes">Its size in Holdfast. For a collection far beyond the limit, a lower bound.</param>
/// <param name="EndsAtMs">By the clock of the new store; 0 for never.</param>
/// <param name="Content">Null for a type that Holdfast lacks, and for a value beyond its limit.</param>
internal sealed record OldEntry(string Type, long Bytes, long EndsAtMs, OldContent? Content)
{
    /// <summary>True for a hash in which a field has a TTL of its own.</summary>
    public bool HasFieldTtls { get; init; }

    /// <summary>It must have a content.</summary>
    public Entry ToEntry(long nowMs) =>
        new(Content!.Kind, new FetchedValue(Content.Bytes, SessionTtl.Until(EndsAtMs, nowMs).Seconds), EndsAtMs, Content.Version);
}

/// <summary>A value of the old store in the form in which Holdfast stores it.</summary>
internal sealed record OldContent(EntryKind Kind, ReadOnlyMemory<byte> Bytes, long Version = 0)
{
    /// <summary>Returns null for a type that Holdfast lacks.</summary>
    public static EntryKind? KindOf(string type) =>
        type switch
        {
            "string" => EntryKind.Bytes,
            "hash" => EntryKind.Hash,
            "set" => EntryKind.Set,
            "list" => EntryKind.List,
            _ => null,
        };

    /// <param name="items">One for a string; for a hash, its fields and values in turn.</param>
    public static OldContent Of(string type, List<ReadOnlyMemory<byte>> items, long version)
    {
        var kind = KindOf(type)!.Value;
        if (kind == EntryKind.Hash && DistributedCacheText.InOrder(items) is { } session)
        {
            return new(EntryKind.Bytes, DistributedCacheText.Pack(session), version);
        }

        return new(kind, kind == EntryKind.Bytes ? items[0] : PackedItems.Pack(items, PackedItems.SizeOf(items)), version);
    }

    /// <summary>The command that writes this value, and its arguments after the key.</summary>
    public (string Command, IReadOnlyList<ReadOnlyMemory<byte>> Items) ToCommand() =>
        Kind switch
        {
            EntryKind.Bytes => DistributedCacheText.Unpack(Bytes) is { } fields ? ("HSET", fields) : ("SET", [Bytes]),
            EntryKind.Hash => ("HSET", PackedItems.Unpack(Bytes)),
            EntryKind.Set => ("SADD", PackedItems.Unpack(Bytes)),
            _ => ("RPUSH", PackedItems.Unpack(Bytes)),
        };
}
