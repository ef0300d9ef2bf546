using System.Security.Cryptography;
using Holdfast.Move.Old;
using Holdfast.Values;

namespace Holdfast.Move.Remote;

internal sealed class RemoteList(RemoteEntry entry) : RemoteCollection(entry, Counter), IListValue
{
    private const string Counter = "LLEN";
    private const int MarkerBytes = 16;

    private ListPieces? _pieces;

    /// <summary>The search of a first LREM. Until a command uses an index, only the number of its matches must stay the same.</summary>
    private (OldStep Read, string Digest)? _looseSearch;

    public async ValueTask<IEnumerable<ReadOnlyMemory<byte>>> ReadAsync(Ranks ranks)
    {
        var pieces = DependOnIndexes().Slice(ranks).ToList();
        var reads = pieces
            .FindAll(piece => piece.Added is null)
            .ConvertAll(piece => Entry.Read("LRANGE", piece.Stored.Start, piece.Stored.Start + piece.Stored.Count - 1));
        Queue<OldReply> replies = new(reads.Count == 0 ? [] : await Entry.AskAsync(reads, ranks.Count));
        return [.. pieces.SelectMany(piece => piece.Added is null ? replies.Dequeue().Items : [piece.Added])];
    }

    public async IAsyncEnumerable<int> FindAsync(ReadOnlyMemory<byte> element, Side from, long searched = long.MaxValue)
    {
        var count = DependOnIndexes().Count;
        var indexes = await SearchAsync(element, from);
        foreach (var index in indexes.TakeWhile(index => (from == Side.Left ? index : count - 1 - index) < searched))
        {
            yield return index;
        }
    }

    public ValueTask ReplaceAsync(int index, ReadOnlyMemory<byte> element)
    {
        var (pieces, copy) = (DependOnIndexes(), element.ToArray());
        pieces.Remove(index);
        pieces.Insert(index, copy);
        Entry.Edit("LSET", index, copy);
        return default;
    }

    public async ValueTask InsertAsync(int index, ReadOnlyMemory<byte> element)
    {
        var (pieces, copy) = (DependOnIndexes(), element.ToArray());
        if (index == 0 || index == pieces.Count)
        {
            Entry.Edit(index == 0 ? "LPUSH" : "RPUSH", copy);
        }
        else
        {
            // Redis inserts only beside a value, and the neighbour's value may occur earlier too.
            var (neighbour, marker) = ((await ReadAsync(new(index, 1))).Single(), RandomNumberGenerator.GetBytes(MarkerBytes));
            Entry.Edit("LSET", index, marker);
            Entry.Edit("LINSERT", "BEFORE", marker, copy);
            Entry.Edit("LSET", index + 1, neighbour);
        }

        pieces.Insert(index, copy);
        Growth++;
    }

    public async ValueTask<int> RemoveAsync(ReadOnlyMemory<byte> element, Side from, int most)
    {
        var indexes = (await SearchAsync(element, from)).Take(most).ToList();
        _pieces!.Remove(indexes);
        Growth -= indexes.Count;
        Entry.Edit("LREM", from == Side.Left ? most : -most, element.ToArray());
        return indexes.Count;
    }

    public ValueTask TrimAsync(Ranks kept)
    {
        Growth += kept.Count - Count;
        DependOnIndexes().Keep(kept);
        Entry.Edit("LTRIM", kept.Count == 0 ? [1, 0] : [kept.Start, kept.Start + kept.Count - 1]);
        return default;
    }

    public override async ValueTask<PackedValue> CopyAsync() =>
        ListValue.Of([.. await ReadAsync(new(0, Count))], Entry.Transaction);

    private ListPieces DependOnIndexes()
    {
        if (_looseSearch is var (read, digest))
        {
            Entry.Demand(read, StepRole.SameReply, digest);
            _looseSearch = null;
        }

        var count = Entry.DependOnCount(Counter);
        return _pieces ??= new(count);
    }

    private async ValueTask<IEnumerable<int>> SearchAsync(ReadOnlyMemory<byte> element, Side from)
    {
        var (read, earlier) = (Entry.Read("LPOS", element.ToArray()), _pieces is null ? null : DependOnIndexes());
        var reply = (await Entry.AskAsync([read], isChecked: earlier is not null))[0];
        if (earlier is null)
        {
            Entry.Demand(read, StepRole.SameLength, reply.Items.Count);
            (_pieces, _looseSearch) = (new(Entry.StoredCount), (read, reply.Digest));
        }

        var indexes = _pieces!.IndexesOf(element, new(reply.Items.Select(NumberOf)));
        return from == Side.Left ? indexes : indexes.Reverse();
    }
}
