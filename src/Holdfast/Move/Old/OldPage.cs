namespace Holdfast.Move.Old;

/// <param name="Cursor">For the next page; 0 after the last one.</param>
/// <param name="Unlisted">Entries that were passed over, because their keys are not stored; null if their number is unknown.</param>
internal sealed record OldPage(IReadOnlyList<byte[]> Names, long Cursor, long? Unlisted)
{
    public bool IsComplete => Unlisted == 0;
}
