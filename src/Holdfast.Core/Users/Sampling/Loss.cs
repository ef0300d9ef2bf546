using Holdfast.Users.History;

namespace Holdfast.Users.Sampling;

/// <summary>How one user has lost a session.</summary>
/// <param name="AtMs">When the user met the loss, or when it became certain.</param>
/// <param name="Record">The flush, the delete or the expiry; null for the other causes.</param>
internal sealed record Loss(LossCause Cause, long AtMs, KeyRecord? Record = null)
{
    /// <summary>Where the application has looked for the session.</summary>
    public int OtherDatabase { get; init; }

    /// <summary>The address of the client that has caused it; null if that is unknown.</summary>
    public string? Client { get; init; }

    /// <summary>True if it may be harmless: a logout that has left no record, or a read of something else with the same id.</summary>
    public bool IsDoubtful { get; init; }

    /// <summary>Whether the session is gone before its expiry.</summary>
    public bool HasVanished => Cause is LossCause.Flush or LossCause.BulkDelete or LossCause.LostWrites;

    /// <summary>Whether the session is still there, and the application looks for it elsewhere.</summary>
    public bool IsElsewhere => Cause is LossCause.ChangedPrefix or LossCause.ChangedDatabase;
}
