namespace Holdfast.Frameworks.Serializers;

/// <summary>The memory and time that the readers may spend on one key, in proportion to the key's stored bytes.</summary>
/// <remarks>
/// Any client chooses what the readers see. So all fields of a hash, all serializers that are tried, values within values and
/// inflated bytes share one budget. Its unit is about one allocated byte. Once it is spent, each further read fails.
/// </remarks>
public sealed class ReadBudget(long storedBytes)
{
    /// <summary>The price of one item without its text: the object, its name, and its place in a list.</summary>
    public const int PerItem = 128;

    /// <summary>The price of a byte that a reader takes, because it may become a character of a string.</summary>
    public const int PerTakenByte = sizeof(char);

    // A stored byte pays for four items, because a compressed session of Rails can have that many.
    private const int PerStoredByte = 4 * PerItem;
    private const int Least = 256 << 10;
    private const int Most = 24 << 20;

    // An exception takes as long as a hundred items, and longer for each level that it unwinds.
    private const int PerFailure = 16 << 10;
    private const int PerUnwoundLevel = 2 << 10;

    /// <summary>This limit is far above a real session, and bounds the stack.</summary>
    private const int MaxDepth = 100;

    private long _storedBytes = storedBytes;
    private long _spent;

    public bool IsSpent { get; private set; }

    /// <summary>The number of items that contain the one that is being read.</summary>
    public int Depth { get; private set; }

    /// <summary>Adds the share of one more field of a hash.</summary>
    public void AddStoredBytes(long count) => _storedBytes += count;

    public bool TrySpend(long price)
    {
        _spent += price;
        IsSpent |= _spent > Math.Min(Most, Least + (PerStoredByte * _storedBytes));
        return !IsSpent;
    }

    public bool TryEnter() => ++Depth <= MaxDepth && TrySpend(PerItem);

    public void Leave() => Depth--;

    /// <summary>Pays for a read that has ended with an exception, and returns to the depth at which that read began.</summary>
    public void Unwind(int depth)
    {
        TrySpend(PerFailure + (PerUnwoundLevel * (Depth - depth)));
        Depth = depth;
    }
}
