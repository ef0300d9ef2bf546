using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>The entry that says that a key was deleted a moment ago, as one commit sees it.</summary>
/// <param name="place">The index of that key's change in the commit.</param>
/// <param name="key">The key of the mark itself.</param>
internal sealed class Mark(int place, SessionKey key, MarkUse use)
{
    public int Place => place;

    public SessionKey Key => key;

    public MarkUse Use => use;

    /// <summary>What the last read has found; false before the first.</summary>
    public bool IsPresent { get; set; }

    /// <summary>Whether the commit depends on <see cref="IsPresent"/>.</summary>
    public bool IsGuard => use is MarkUse.DropsWrite or MarkUse.StopsCommit;

    public bool Drops => IsPresent && use == MarkUse.DropsWrite;

    public bool Stops => IsPresent && use == MarkUse.StopsCommit;
}
