namespace Holdfast.Storage;

/// <summary>A feature of a store in which the write with the highest timestamp wins. It keeps to the window of a <see cref="Fence"/>.</summary>
public interface IWriteTimestamps
{
    /// <summary>What a write would get now, in microseconds since the Unix epoch.</summary>
    long NextTimestamp();
}
