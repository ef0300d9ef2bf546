namespace Holdfast.Observing;

/// <summary>The sessions of one application.</summary>
/// <param name="Pattern">The common start of their keys and a <c>*</c>. It has no id.</param>
/// <param name="Basis"><c>certain</c> if Holdfast recognizes them by itself, and <c>setting</c> if only a setting names them.</param>
public sealed record SessionKeys(int Database, string Pattern, long InUse, string Basis)
{
    /// <summary>Its name for people; null if it is unknown.</summary>
    public string? Framework { get; init; }

    /// <summary>Whether a late save cannot undo its logouts.</summary>
    public bool AreLogoutsFinal { get; init; }

    /// <summary>The late saves that this instance has dropped since its start; null if the storage drops them unseen.</summary>
    public long? StoppedSaves { get; init; }

    /// <summary>The sessions in use that never expire.</summary>
    public long WithoutTtl { get; init; }

    /// <summary>Sentences about the last three, with the remedy if one is needed. Null from an instance of version 0.7.</summary>
    public string? Summary { get; init; }
}
