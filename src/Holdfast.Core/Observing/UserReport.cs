namespace Holdfast.Observing;

/// <summary>What one instance knows of its users. The counters begin at its start. It contains no key.</summary>
/// <param name="InUse">The sessions that were read in the last five minutes, and have not ended.</param>
/// <param name="Logins">New sessions that were read again.</param>
/// <param name="Logouts">Sessions in use that a client has deleted.</param>
public sealed record UserReport(long InUse, long Logins, long Logouts, MissCounts Misses)
{
    /// <summary>True if the sample has only a part of the sessions in use.</summary>
    public bool IsEstimate { get; init; }

    /// <summary>The latest alarm of the last hour; null for none.</summary>
    public UserLoss? Loss { get; init; }

    /// <summary>A loss of the last hour that may be harmless, and pages nobody; null for none.</summary>
    public UserLoss? Suspicion { get; init; }

    /// <summary>The keys that this instance takes for sessions.</summary>
    public IReadOnlyList<SessionKeys> SessionKeys
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>The last flush of each database through any instance, within <c>sessions.history</c>. The latest is first.</summary>
    public IReadOnlyList<FlushReport> Flushes
    {
        get;
        init => field = value ?? [];
    } = [];
}
