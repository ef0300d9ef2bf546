namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>What an event did to the users of one application.</summary>
/// <param name="LoggedOut">Active users who are logged out for good.</param>
/// <param name="Failed">The failed pages of the active users.</param>
/// <param name="FailedOfLatecomers">The failed pages of the users who began to load pages during the event.</param>
/// <param name="LostSessions">Idle users who are no longer logged in.</param>
/// <param name="UndoneLogouts">Users who logged out before or during the event, and whose old session id works again.</param>
internal sealed record Outcome(
    int LoggedOut,
    IReadOnlyList<FailedPage> Failed,
    IReadOnlyList<FailedPage> FailedOfLatecomers,
    int LostSessions,
    int UndoneLogouts
)
{
    /// <summary>Of any page of an active user.</summary>
    public TimeSpan LongestWait { get; init; }

    /// <summary>Users whose page confirmed a logout during the event, and whose old session id still works.</summary>
    public int LostLogouts { get; init; }
}
