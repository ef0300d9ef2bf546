using Holdfast.Values;

namespace Holdfast.Move.Remote;

/// <summary>An edited list, as runs of stored elements and single new ones.</summary>
internal sealed class ListPieces(int storedCount)
{
    private List<Piece> _pieces = [new(new(0, storedCount))];

    public int Count { get; private set; } = storedCount;

    public IEnumerable<Piece> Slice(Ranks ranks)
    {
        var start = ranks.Start;
        foreach (var piece in _pieces)
        {
            var (first, end) = (Math.Max(start, 0), Math.Min(start + ranks.Count, piece.Stored.Count));
            start -= piece.Stored.Count;
            if (first < end)
            {
                yield return piece with
                {
                    Stored = new(piece.Stored.Start + first, end - first),
                };
            }
        }
    }

    public void Keep(Ranks ranks) => (_pieces, Count) = ([.. Slice(ranks)], ranks.Count);

    public void Insert(int index, byte[] element)
    {
        Piece added = new(new(0, 1), element);
        if (index == 0 || index == Count)
        {
            _pieces.Insert(index == 0 ? 0 : _pieces.Count, added);
        }
        else
        {
            _pieces = [.. Slice(new(0, index)), added, .. Slice(new(index, Count - index))];
        }

        Count++;
    }

    public void Remove(params IEnumerable<int> indexes)
    {
        var (kept, start) = (new List<Piece>(), 0);
        foreach (var end in indexes.Order().Append(Count))
        {
            kept.AddRange(Slice(new(start, end - start)));
            start = end + 1;
        }

        (_pieces, Count) = (kept, kept.Sum(piece => piece.Stored.Count));
    }

    /// <summary>Returns the indexes of an element from the left.</summary>
    /// <param name="storedIndexes">Those that it has in the stored list, from the left.</param>
    public IEnumerable<int> IndexesOf(ReadOnlyMemory<byte> element, Queue<int> storedIndexes)
    {
        var start = 0;
        foreach (var (stored, added) in _pieces)
        {
            if (added is not null && element.Span.SequenceEqual(added))
            {
                yield return start;
            }

            while (added is null && storedIndexes.TryPeek(out var index) && index < stored.Start + stored.Count)
            {
                if (storedIndexes.Dequeue() >= stored.Start)
                {
                    yield return start + index - stored.Start;
                }
            }

            start += stored.Count;
        }
    }

    /// <param name="Stored">For a new element, only the count of 1 has a meaning.</param>
    /// <param name="Added">Null for stored elements.</param>
    internal readonly record struct Piece(Ranks Stored, byte[]? Added = null);
}
