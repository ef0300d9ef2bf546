using System.Diagnostics;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Move.Old;

/// <summary>What a key has in the old store.</summary>
/// <param name="Type">As TYPE answers.</param>
/// <param name="Bytes">Its size in Holdfast. For a large collection, an estimate.</param>
/// <param name="EndsAtMs">By the clock of the new store; 0 for never.</param>
/// <param name="Content">Null for a type that Holdfast lacks, for a value beyond its limit, and for a large collection.</param>
internal sealed record OldEntry(string Type, long Bytes, long EndsAtMs, OldContent? Content)
{
    /// <summary>True for a hash in which a field has a TTL of its own.</summary>
    public bool HasFieldTtls { get; init; }

    /// <summary>The items of a collection; 0 for any other type.</summary>
    public int Count { get; init; }

    /// <summary>True for a collection that must be read in parts.</summary>
    public bool IsLarge => Content is null && Count > 0;

    /// <summary>It must have a content.</summary>
    public Entry ToEntry(long nowMs) => new BytesValue(Content!.Kind, Content.Bytes, EndsAtMs, Content.Version, nowMs).Entry;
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
            "zset" => EntryKind.SortedSet,
            _ => null,
        };

    /// <summary>What TYPE answers.</summary>
    public static string TypeOf(EntryKind collection) =>
        EntryValue.Decode(collection.ToPacked(), default, IMemoryMeter.None).TypeName;

    /// <param name="items">One for a string; for a hash, its fields and values in turn; for a sorted set, its members and scores.</param>
    public static OldContent Of(string type, List<ReadOnlyMemory<byte>> items, long version)
    {
        var meter = IMemoryMeter.None;
        PackedValue value = KindOf(type)!.Value switch
        {
            EntryKind.Bytes => new StringValue(items[0], meter),
            EntryKind.Hash => HashValue.Of(DistributedCacheText.InOrder(items) ?? items, meter),
            EntryKind.Set => SetValue.Of(items, meter),
            EntryKind.List => ListValue.Of(items, meter),
            EntryKind.PagedHash or EntryKind.PagedSet or EntryKind.PagedList or EntryKind.PagedSortedSet =>
                throw new UnreachableException("Redis has no such type."),
            EntryKind.SortedSet => SortedSetValue.Of(MembersOf(items), meter),
        };
        return new(value.Kind, value.Encode(), version);
    }

    /// <param name="items">Members and scores in turn.</param>
    public static IEnumerable<ScoredMember> MembersOf(IEnumerable<ReadOnlyMemory<byte>> items) =>
        items.Chunk(2).Select(pair => new ScoredMember(pair[0], Scores.Parse(pair[1].Span)!.Value));

    /// <summary>The command that writes this value, and its arguments after the key.</summary>
    public (string Command, IReadOnlyList<ReadOnlyMemory<byte>> Items) ToCommand()
    {
        var value = EntryValue.Decode(Kind, Bytes, IMemoryMeter.None);
        var collection = value.As<HashValue>() ?? value as CollectionValue;
        var command = Kind switch
        {
            EntryKind.Bytes when collection is null => "SET",
            EntryKind.Bytes or EntryKind.Hash => "HSET",
            EntryKind.Set => "SADD",
            EntryKind.List => "RPUSH",
            EntryKind.SortedSet => "ZADD",
            EntryKind.PagedHash or EntryKind.PagedSet or EntryKind.PagedList or EntryKind.PagedSortedSet =>
                throw new UnreachableException("A root never leaves its store."),
        };
        return (command, [.. collection?.Items ?? [Bytes]]);
    }
}
