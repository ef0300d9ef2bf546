using Holdfast.Storage;
using Holdfast.Values;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>Reads a large collection of the old store in chunks. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <remarks>A forgotten client may still change it. Except in a list, each item that this client leaves alone comes at least once.</remarks>
/// <param name="needsFence">True after the change-over.</param>
internal sealed class OldCollection(OldStore old, SessionKey key, OldEntry entry, bool needsFence)
{
    private const int UsualChunkBytes = 512 * 1024;
    private const int MaxChunkBytes = 16 * 1024 * 1024;
    private const int MaxChunkItems = 2_000;

    private readonly string? _run = old.LastSeen?.Run;
    private int _chunkItems = ChunkItemsOf(entry);

    public EntryKind Kind => OldContent.KindOf(entry.Type)!.Value;

    public static int ChunkItemsOf(OldEntry entry) =>
        (int)Math.Clamp((long)UsualChunkBytes * entry.Count / entry.Bytes, 1, MaxChunkItems);

    /// <summary>Returns chunks for <see cref="CollectionPacker.Add"/>.</summary>
    public IAsyncEnumerable<List<ReadOnlyMemory<byte>>> ReadAsync() =>
        (
            Kind == EntryKind.List ? ReadListAsync()
            : Kind == EntryKind.SortedSet ? ReadSortedSetAsync()
            : ScanAsync()
        ).ReadAheadAsync();

    /// <summary>Returns its size in Holdfast, but stops counting above a limit.</summary>
    public async Task<long> MeasureAsync(long limit)
    {
        var (packer, bytes) = (new CollectionPacker(Kind), (long)PackedItems.NumberBytes);
        await foreach (var chunk in ReadAsync().TakeWhile(_ => bytes <= limit))
        {
            packer.Add(chunk);
            bytes += packer.Take().Encode().Length - PackedItems.NumberBytes;
        }

        return bytes;
    }

    private async IAsyncEnumerable<List<ReadOnlyMemory<byte>>> ScanAsync()
    {
        RedisValue cursor = 0;
        do
        {
            var items = await AskAsync(Kind == EntryKind.Hash ? "HSCAN" : "SSCAN", () => [cursor, "COUNT", _chunkItems]);
            cursor = Integers.Parse(items[^1].Span)!.Value;
            yield return items[..^1];
        } while (cursor != 0);
    }

    private async IAsyncEnumerable<List<ReadOnlyMemory<byte>>> ReadListAsync()
    {
        for (
            var start = 0;
            await AskAsync("LRANGE", () => [start, start + _chunkItems - 1]) is [_, ..] items;
            start += items.Count
        )
        {
            yield return items;
        }
    }

    /// <summary>Pages fill fastest in the order of the ranks. Ranks can shift, so each chunk must overlap the one before it.</summary>
    private async IAsyncEnumerable<List<ReadOnlyMemory<byte>>> ReadSortedSetAsync()
    {
        ScoredMember? last = null;
        for (var (start, hasMore) = (0, true); hasMore; )
        {
            var items = await AskAsync("ZRANGE", () => [start, start + _chunkItems, "WITHSCORES"]);
            var known =
                2
                * OldContent
                    .MembersOf(items)
                    .TakeWhile(member => last is { } seen && ScoredMember.Compare(member, seen) <= 0)
                    .Count();
            if (known == 0 && start > 0)
            {
                start = Math.Max(0, start - 1 - (_chunkItems / 2));
                continue;
            }

            last = known < items.Count ? OldContent.MembersOf(items[^2..]).Single() : last;
            (start, hasMore) = (start + _chunkItems, items.Count > 2 * _chunkItems);
            yield return items[known..];
        }
    }

    /// <param name="arguments">Is asked again after <see cref="_chunkItems"/> has shrunk.</param>
    private async Task<List<ReadOnlyMemory<byte>>> AskAsync(string command, Func<RedisValue[]> arguments)
    {
        for (; ; _chunkItems /= 2)
        {
            var answer = await old.AskAsync(
                entry.Type,
                [new(StepRole.Peek, key, command, arguments())],
                _chunkItems > 1 ? MaxChunkBytes : long.MaxValue
            );
            if (needsFence && !answer.IsFenced)
            {
                throw old.FenceLost();
            }

            if (answer.Count == 0 || old.LastSeen?.Run != _run)
            {
                throw new StoreFailedException(
                    $"{old.Name} has restarted or removed a large collection while Holdfast was reading it"
                );
            }

            if (answer.Replies is [var reply])
            {
                return reply.Items;
            }
        }
    }
}
