using Holdfast.Users.Recognition;
using Holdfast.Users.Sampling;

namespace Holdfast.Users.Losses;

/// <summary>Decides whether many users have lost their sessions at once. This class does no I/O.</summary>
/// <remarks>
/// A loss that Holdfast has seen goes before one that it infers from silence, so that one event gets one cause. No rule looks at the rate of
/// hits or misses: bots raise the share of misses, and a lunch break lowers the hits.
/// </remarks>
internal static class LossRule
{
    /// <summary>Returns the largest loss, or else the largest suspicion, or null.</summary>
    public static MassLoss? Find(IReadOnlyList<WatchedSession> sessions, long nowMs)
    {
        var least = SessionKinds.LeastToPage(sessions.Select(one => one.Likeness));
        return Largest(
            from session in sessions
            group session by (session.Shape.Database, IsGuess: session.Likeness < least) into alike
            let found = Find(new Population([.. alike], nowMs))
            select alike.Key.IsGuess
                ? found?.Doubted("These keys may be no sessions: name the sessions in 'sessions.key_prefixes'.")
                : found
        );
    }

    public static MassLoss? Largest(IEnumerable<MassLoss?> losses) =>
        losses.OfType<MassLoss>().MaxBy(loss => (loss.Doubt is null, loss.Lost));

    private static MassLoss? Find(Population users) =>
        SeenLosses.Find(users) ?? ShrunkTtl.Find(users) ?? DroppedCookies.Find(users) ?? new RejectedCookies(users).Find();
}
