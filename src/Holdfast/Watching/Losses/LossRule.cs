using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Losses;

/// <summary>Decides whether many users have lost their sessions at once. This class does no I/O.</summary>
/// <remarks>
/// A loss that Holdfast has seen goes before one that it infers from silence, so that one event gets one cause. No rule looks at the rate of
/// hits or misses: bots raise the share of misses, and a lunch break lowers the hits.
/// </remarks>
internal static class LossRule
{
    /// <summary>Returns the largest loss that pages, or else the largest ticket or suspicion, or null.</summary>
    public static MassLoss? Find(IEnumerable<WatchedSession> sessions, long nowMs) =>
        Largest(
            from session in sessions
            group session by (session.Shape.Database, session.Kind.Framework) into alike
            select Find(new Population([.. alike], nowMs))
        );

    public static MassLoss? Largest(IEnumerable<MassLoss?> losses) =>
        losses.OfType<MassLoss>().MaxBy(loss => (loss.Pages, loss.Doubt is null, loss.Lost));

    private static MassLoss? Find(Population users)
    {
        MassLoss?[] seen = [SeenLosses.Find(users), ShrunkTtl.Find(users), Silence.FindAfterLostReads(users)];
        return Array.Find(seen, loss => loss is { Pages: true }) ?? Largest(seen) ?? Silence.FindOfOlderSessions(users);
    }
}
