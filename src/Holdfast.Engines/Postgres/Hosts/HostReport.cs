using Holdfast.Engines.Postgres.Connecting;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>One host as this instance sees it.</summary>
/// <param name="Since">When its state began, on the steady clock of the <see cref="Election"/>.</param>
/// <param name="Answer">Null while it gives none.</param>
/// <param name="Problem">Why the host gives no answer, or the advice for an unused primary.</param>
internal sealed record HostReport(HostAddress Address, HostState State, TimeSpan Since, HostAnswer? Answer, string? Problem)
{
    /// <summary>The name under which it was last seen to stream; null for never.</summary>
    public string? StandbyName { get; init; }

    /// <inheritdoc cref="HostAnswer.ConfiguredName"/>
    public string? ConfiguredName { get; init; }

    public bool IsInOrder => State is HostState.Primary or HostState.Standby;

    public bool IsReadOnlyPrimary => this is { State: HostState.Primary, Answer.IsReadOnly: true };

    private string OnTimeline => Answer!.Timeline == HostAnswer.NoTimeline ? "" : $", on timeline {Answer.Timeline}";

    /// <summary>True if that name in <c>synchronous_standby_names</c> means this host. Its address and the first part of that count too.</summary>
    public bool HasStandbyName(string name) =>
        name.Equals(StandbyName ?? ConfiguredName, StringComparison.OrdinalIgnoreCase)
        || Address.IsCalled(name)
        || name.Equals(Address.Name.Split('.')[0], StringComparison.OrdinalIgnoreCase);

    /// <summary>True if the log should tell of the change.</summary>
    public bool DiffersFrom(HostReport earlier) =>
        State != earlier.State
        || IsReadOnlyPrimary != earlier.IsReadOnlyPrimary
        || (State == HostState.Primary && Answer!.StartedAt != earlier.Answer!.StartedAt);

    /// <summary>The state in words that can follow the address.</summary>
    public string Describe() =>
        State switch
        {
            HostState.Connecting => "has not answered yet",
            HostState.Primary => $"is the primary{OnTimeline}{(IsReadOnlyPrimary ? ", but read-only" : "")}",
            HostState.Standby => "is a standby",
            HostState.Silent => "does not answer",
            HostState.Replaced => $"is an old primary{OnTimeline}: {Problem}",
            HostState.Rival => $"is one of several primaries{OnTimeline}: stop all but one",
            HostState.Behind => Problem!,
            HostState.Unfollowed =>
                $"is a primary{OnTimeline}, but no standby follows it. Point the standbys at it, or make it a standby",
            _ => $"cannot be used: {Problem}",
        };
}
