namespace Holdfast.Move;

/// <summary>How far the walk through the old store has come.</summary>
/// <param name="OldRun">The run of the old store for which the cursor holds.</param>
/// <param name="Databases">Those that are left. The cursor belongs to the first.</param>
/// <param name="Total">The keys of the old store when the walk began. It may be an estimate.</param>
/// <param name="NotTaken">What the new store cannot hold.</param>
internal sealed record WalkProgress(string OldRun, IReadOnlyList<int> Databases, long Total, IReadOnlyList<NotTaken> NotTaken)
{
    public long Cursor { get; init; }

    /// <summary>The keys that the walk has passed.</summary>
    public long Seen { get; init; }

    /// <summary>Entries whose keys the old store does not have. They come over when they are used. Null if their number is unknown.</summary>
    public long? Unlisted { get; init; }

    /// <summary>The progress after a page of the first database.</summary>
    /// <param name="cursor">0 after its last page.</param>
    public WalkProgress After(long cursor, int seen, long? unlisted, IEnumerable<NotTaken> notTaken) =>
        this with
        {
            Databases = cursor == 0 ? [.. Databases.Skip(1)] : Databases,
            Cursor = cursor,
            Seen = Seen + seen,
            Unlisted = Unlisted + unlisted,
            NotTaken = Move.NotTaken.Sum([.. NotTaken, .. notTaken]),
        };
}
