namespace Holdfast.Values;

/// <summary>
/// A hash, set, list or sorted set, as commands see it. It is an <see cref="EntryValue"/>, either packed into one entry or spread over
/// pages. An empty one stands for a missing key, and is never stored.
/// </summary>
public interface ICollectionValue
{
    /// <summary>The number of fields, members or elements.</summary>
    int Count { get; }

    bool IsEmpty { get; }
}
