namespace Holdfast.Storage;

/// <summary>A feature of an <see cref="IEntryStore"/>: counts and lists the live entries of a database.</summary>
public interface IKeyListing
{
    /// <summary>False if the store keeps no keys. It can still count.</summary>
    bool CanList { get; }

    /// <summary>Counts exactly up to <see cref="KeyCount.ExactUpTo"/> entries, and may estimate above.</summary>
    ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken);

    /// <summary>Returns the next keys. An entry that lives from the first page to the last is on exactly one of them.</summary>
    /// <param name="database">The database.</param>
    /// <param name="cursor">0 for the first page.</param>
    /// <param name="count">About how many entries to look at.</param>
    /// <param name="cancellationToken">Gives up.</param>
    ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken);
}

/// <summary>The size of a database.</summary>
/// <param name="Result">Whether the store could count.</param>
/// <param name="Keys">The live entries.</param>
/// <param name="Expiring">Those of them that have an end.</param>
public readonly record struct KeyCount(WriteResult Result, long Keys = 0, long Expiring = 0)
{
    /// <summary>Larger counts may be estimates.</summary>
    public const int ExactUpTo = 100_000;

    /// <summary>The size of the live entries as they are stored, with their keys. Indexes and free room of the storage are left out.</summary>
    public long Bytes { get; init; }

    /// <summary>True during a move. The count may then be that of the old store, and <see cref="Bytes"/> 0.</summary>
    public bool IsMoving { get; init; }

    /// <summary>Whether the figures may be inexact, as a rule because they are extrapolated from a part of the database.</summary>
    public bool IsEstimate => IsMoving || Keys > ExactUpTo;
}

/// <summary>Some keys of a database.</summary>
/// <param name="Result">Whether the store could list.</param>
/// <param name="Keys">The keys, with the kinds of their entries.</param>
/// <param name="Cursor">For the next page; 0 after the last one. Below 2^53, so that every client can hold it as a number.</param>
/// <param name="Unlisted">Live entries that were passed over, because their keys were not stored, or with another secret.</param>
public readonly record struct KeyPage(
    WriteResult Result,
    IReadOnlyList<(SessionKey Key, EntryKind Kind)> Keys,
    long Cursor = 0,
    int Unlisted = 0
)
{
    /// <summary>The unlisted entries that never expire; null for none.</summary>
    public IReadOnlyList<UnlistedEntry>? UnlistedWithoutTtl { get; init; }

    /// <summary>All entries of the page, in the order of their names. Null for a store that does not seal.</summary>
    public IReadOnlyList<StoredHead>? Heads { get; init; }

    public bool HasSession => Heads?.Any(head => head.IsSession) is true;

    /// <summary>The entries whose secret this instance lacks, each with the mark of that secret; null for none.</summary>
    public IReadOnlyList<(uint Mark, UnlistedEntry Entry)>? Locked { get; init; }

    /// <summary>The marks of the entries that <see cref="ValueSecrets.IsOutdated"/>, with the keys of the listed ones; null for none.</summary>
    public IReadOnlyList<(uint Mark, SessionKey? Key)>? OfOtherSecret { get; init; }

    /// <summary>The keys that only the previous secret lists; null for none.</summary>
    public IReadOnlyList<SessionKey>? OfPreviousSecret { get; init; }
}
