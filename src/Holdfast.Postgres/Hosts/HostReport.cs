using Holdfast.Postgres.Connecting;

namespace Holdfast.Postgres.Hosts;

/// <summary>One host as this instance sees it.</summary>
/// <param name="Since">When its state began, on the steady clock of the <see cref="Election"/>.</param>
/// <param name="Answer">Null while it gives none.</param>
/// <param name="Problem">Why it gives none.</param>
internal sealed record HostReport(HostAddress Address, HostState State, TimeSpan Since, HostAnswer? Answer, string? Problem)
{
    public bool IsInOrder => State is HostState.Primary or HostState.Standby;

    /// <summary>The state in words that can follow the address.</summary>
    public string Describe() =>
        State switch
        {
            HostState.Connecting => "has not answered yet",
            HostState.Primary => $"is the primary, on timeline {Answer!.Timeline}",
            HostState.Standby => "is a standby",
            HostState.Silent => "does not answer",
            HostState.Replaced => $"is an old primary, on timeline {Answer!.Timeline}: stop it, and make it a standby",
            HostState.Rival => $"is one of several primaries on timeline {Answer!.Timeline}: stop all but one",
            _ => $"cannot be used: {Problem}",
        };
}
