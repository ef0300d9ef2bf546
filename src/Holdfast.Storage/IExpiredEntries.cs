namespace Holdfast.Storage;

/// <summary>A feature of an <see cref="IEntryStore"/>: removes expired entries, and names their keys.</summary>
/// <remarks>
/// Each entry is returned by one call at most, among all instances. A removal is final, so it waits for the <see cref="ConfirmedTime"/>.
/// </remarks>
public interface IExpiredEntries
{
    /// <inheritdoc cref="ConfirmedTime.Confirms" path="/summary"/>
    bool IsClockConfirmed { get; }

    /// <summary>True lets the store keep an expired entry for at least a minute before it frees the space by itself.</summary>
    void KeepExpired(bool keeps);

    /// <summary>Removes the entries of these keys that have expired. It writes nothing if there are none.</summary>
    ValueTask<ExpiredKeys> TakeAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken);

    /// <summary>Takes one step of a search for expired entries whose keys the store can list. One call at a time.</summary>
    ValueTask<ExpiredKeys> TakeListedAsync(CancellationToken cancellationToken);
}

/// <param name="Keys">Those that were removed. There can be some after a failure too.</param>
/// <param name="HasMore">Whether the search has further steps. Otherwise the next call begins a new one.</param>
public readonly record struct ExpiredKeys(WriteResult Result, IReadOnlyList<SessionKey> Keys, bool HasMore = false)
{
    public static ExpiredKeys None { get; } = new(WriteResult.Ok, []);

    /// <summary>The entries of <see cref="Keys"/>, in their order.</summary>
    public IReadOnlyList<ExpiredEntry> Entries { get; init; } = [];

    /// <summary>The keys that were asked for and look expired, but not yet by the confirmed time. Ask for them again later.</summary>
    public IReadOnlyList<SessionKey> Unconfirmed { get; init; } = [];
}
