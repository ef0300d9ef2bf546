namespace Holdfast.Storage;

/// <summary>Says whether the caller of a read wants a value, and has room for it. Any thread may ask, also twice for a key.</summary>
/// <param name="index">Of the key, among those of the read.</param>
/// <param name="length">Of the value.</param>
public delegate bool WantsValue(int index, int length);

/// <summary>The entries of several keys.</summary>
/// <param name="Result">Whether the store could read all of them.</param>
/// <param name="Entries">
/// One for each key, or null for a missing one. The caller disposes of their values. A value that it did not want is
/// <see cref="BytesValue.Omitted"/>. Empty after a failure.
/// </param>
public readonly record struct Snapshot(WriteResult Result, Entry?[] Entries)
{
    /// <summary>True if the entries may be those of different moments.</summary>
    public bool IsPiecemeal { get; init; }

    /// <summary>The <see cref="EntryResult.Expired"/> of each key. The array may be null if no key has one.</summary>
    public ExpiredEntry?[]? Expired { get; init; }

    public static Snapshot Failed(WriteResult failure) => new(failure, []);

    /// <summary>Reads the keys one after the other.</summary>
    public static async ValueTask<Snapshot> ReadPiecemealAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        Func<SessionKey, CancellationToken, ValueTask<EntryResult>> readOne,
        CancellationToken cancellationToken
    )
    {
        Snapshot snapshot = new(WriteResult.Ok, new Entry?[keys.Count]) { IsPiecemeal = true };
        for (int index = 0; index < keys.Count; index++)
        {
            EntryResult read = await readOne(keys[index], cancellationToken).ConfigureAwait(false);
            if (read.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
            {
                snapshot.DisposeValues();
                return Failed(read.Result);
            }

            snapshot.Entries[index] = read.Entry?.KeepValueIf(wantsValue, index);
        }

        return snapshot;
    }

    public void DisposeValues() => Array.ForEach(Entries, entry => entry?.Value.Dispose());
}
