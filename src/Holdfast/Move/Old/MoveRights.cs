namespace Holdfast.Move.Old;

/// <summary>The groups of commands that rights.lua checks.</summary>
internal enum MoveRights
{
    /// <summary>Each move needs these.</summary>
    WholeValues,

    /// <summary>Without these, only a collection that fits into one value moves.</summary>
    Items,

    /// <summary>A move out writes large collections with these.</summary>
    Drafts,
}
