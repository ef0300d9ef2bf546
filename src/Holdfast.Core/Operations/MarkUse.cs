namespace Holdfast.Operations;

/// <summary>What a commit does with the <see cref="Mark"/> of one of its keys.</summary>
internal enum MarkUse
{
    /// <summary>It writes the mark.</summary>
    Set,

    /// <summary>It removes the mark, so that the creator of the key can go on writing.</summary>
    Remove,

    /// <summary>If the mark is there, the commit leaves out the write of the key.</summary>
    DropsWrite,

    /// <summary>If the mark is there, the commit ends in a conflict.</summary>
    StopsCommit,
}
