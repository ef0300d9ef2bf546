namespace Holdfast.Storage;

/// <summary>A feature of a store that can see its disk.</summary>
public interface IFreeSpace
{
    /// <summary>How much it can still write before it refuses values. Negative if it is short already.</summary>
    long BytesForValues { get; }
}
