namespace Holdfast.Values;

/// <summary>Neighbours in a list or a sorted set. The first item has the rank 0.</summary>
internal readonly record struct Ranks(int Start, int Count)
{
    /// <summary>From one index to another, as far as a collection has them. An index below 0 counts from the end.</summary>
    public static Ranks Between(long first, long last, CollectionValue collection)
    {
        first = Math.Max(first < 0 ? first + collection.Count : first, 0);
        last = Math.Min(last < 0 ? last + collection.Count : last, collection.Count - 1);
        return first > last ? default : new((int)first, (int)(last - first) + 1);
    }

    /// <summary>The same distances from the other end of a collection.</summary>
    public Ranks MirroredIn(CollectionValue collection) => this with { Start = collection.Count - Start - Count };

    /// <summary>What is left after some are skipped, up to a limit.</summary>
    /// <param name="limit">Below 0 for none.</param>
    public Ranks Page(long skipped, long limit, Side from)
    {
        if (skipped < 0 || skipped >= Count)
        {
            return default;
        }

        var count = (int)Math.Min(Count - skipped, limit < 0 ? Count : limit);
        return new(Start + (int)(from == Side.Left ? skipped : Count - skipped - count), count);
    }
}
