using System.Security.Cryptography;

namespace Holdfast.Values;

/// <summary>Neighbours in a list or a sorted set. The first item has the rank 0.</summary>
public readonly record struct Ranks(int Start, int Count)
{
    /// <summary>From one index to another, as far as a collection has them. An index below 0 counts from the end.</summary>
    public static Ranks Between(long first, long last, ICollectionValue collection)
    {
        first = Math.Max(first < 0 ? first + collection.Count : first, 0);
        last = Math.Min(last < 0 ? last + collection.Count : last, collection.Count - 1);
        return first > last ? default : new((int)first, (int)(last - first) + 1);
    }

    /// <summary>Returns random ranks.</summary>
    /// <param name="count">So many different ones at most; or, below 0, exactly so many that may repeat.</param>
    public static IEnumerable<int> Draw(long count, ICollectionValue collection)
    {
        if (collection.IsEmpty || count > collection.Count / 2)
        {
            return Enumerable.Range(0, collection.Count).Shuffle().Take(int.CreateSaturating(count));
        }

        var ranks = Enumerable.InfiniteSequence(0, 0).Select(_ => RandomNumberGenerator.GetInt32(collection.Count));
        return (count < 0 ? ranks : ranks.Distinct()).Take((int)Math.Abs(count));
    }

    /// <summary>The same distances from the other end of a collection.</summary>
    public Ranks MirroredIn(ICollectionValue collection) => this with { Start = collection.Count - Start - Count };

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
