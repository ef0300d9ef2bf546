using Holdfast.Acceptance.GameDay.Users;
using Holdfast.Admin;

namespace Holdfast.Acceptance.GameDay;

/// <summary>One run of an event, and the promises that it has broken.</summary>
/// <param name="Event">The event.</param>
/// <param name="Began">When the store broke.</param>
/// <param name="Outcomes">By the title of the framework, or <see cref="Http"/>.</param>
/// <param name="Stall">The longest time for which the machine stood still; null if it did not.</param>
internal sealed record EventResult(Event Event, TimeSpan Began, IReadOnlyDictionary<string, Outcome> Outcomes, TimeSpan? Stall)
{
    /// <summary>The column of the plain HTTP clients.</summary>
    public const string Http = "HTTP";

    /// <summary>What the proxy has counted; null without one.</summary>
    public ProxyCounts? Proxy { get; init; }

    /// <summary>The alarms for lost users that the instances have raised.</summary>
    public IReadOnlyList<string> Alarms { get; init; } = [];

    /// <summary>No stall excuses them.</summary>
    public IEnumerable<string> FalseAlarms =>
        from alarm in Alarms
        where Outcomes.Values.All(outcome => outcome.LoggedOut == 0)
        select $"{Event.Name}: nobody was logged out, but an instance says: {alarm}";

    /// <summary>Broken promises about stored sessions. No stall excuses them.</summary>
    public IEnumerable<string> Losses =>
        from column in Outcomes
        where !Event.MayLoseWrites && column.Value.LostSessions + column.Value.UndoneLogouts > 0
        select $"{Event.Name}, {column.Key}: {column.Value.LostSessions} idle sessions lost, {column.Value.UndoneLogouts} logouts undone";

    /// <summary>Broken promises about pages. They hold only on a machine that runs.</summary>
    public IEnumerable<string> Disruptions =>
        Noticed.Concat(LateFailures).Concat(NoticedBehindProxy).Concat(LostUsers).Concat(LostLogouts);

    /// <summary>After a read that has timed out, ASP.NET Core's own session sends no logout at all.</summary>
    private IEnumerable<string> LostLogouts =>
        from column in Outcomes
        where Event.MustKeepUsers && column.Value.LostLogouts > 0 && column.Key != Framework.Named("aspnetcore").Title
        select $"{Event.Name}, {column.Key}: {column.Value.LostLogouts} logouts were confirmed, and had no effect";

    private IEnumerable<string> LostUsers =>
        from column in Outcomes
        where MustKeepUsersOf(column.Key) && column.Value.LoggedOut > 0
        select $"{Event.Name}, {column.Key}: {column.Value.LoggedOut} users logged out, and {Describe(column.Value.Failed)}";

    private IEnumerable<string> Noticed =>
        from column in Outcomes
        where MustNotNotice(column.Key)
        where column.Value.LoggedOut + column.Value.Failed.Count > 0
        select $"{Event.Name}, {column.Key}: {column.Value.LoggedOut} users logged out, and {Describe(column.Value.Failed)}";

    private IEnumerable<string> LateFailures =>
        from column in Outcomes
        let late = column
            .Value.Failed.Concat(column.Value.FailedOfLatecomers)
            .Where(page => page.Ended - Began >= Event.MustBeOverAfter)
            .ToList()
        where late.Count > 0
        select $"{Event.Name}, {column.Key}: after {Event.MustBeOverAfter?.TotalSeconds} s, {Describe(late)}";

    /// <summary>A page may fail only for a command that has no receipt, and could not be repeated.</summary>
    private IEnumerable<string> NoticedBehindProxy
    {
        get
        {
            var promised = Outcomes.Where(column => Event.BehindProxy?.Spares(column.Key) is true).ToList();
            var excused = Event.BehindProxy is { MayBeInDoubt: true } ? Proxy!.InDoubt : 0;
            var areTooMany = promised.Sum(column => column.Value.Failed.Count) > excused;
            return from column in promised
                where column.Value.LoggedOut > 0 || (areTooMany && column.Value.Failed.Count > 0)
                select $"{Event.Name}, {column.Key}: {column.Value.LoggedOut} users logged out, and {Describe(column.Value.Failed)}; {Proxy}";
        }
    }

    /// <summary>Says which pages failed, and when.</summary>
    public string Describe(IReadOnlyList<FailedPage> pages)
    {
        var kinds =
            from page in pages
            group (page.Ended - Began).TotalSeconds by page.Page into kind
            select $"{kind.Count()} × {kind.Key} from {kind.Min():F1} to {kind.Max():F1} s";
        return pages.Count == 0 ? "no failed page" : string.Join(", ", kinds);
    }

    private bool MustKeepUsersOf(string title) =>
        Event.MustKeepUsers || Event.MayLoseUsersOf?.Any(name => Framework.Named(name).Title == title) is false;

    /// <summary>When a machine is lost, only Holdfast's own package promises that no page fails.</summary>
    private bool MustNotNotice(string title) =>
        Event.MustGoUnnoticed
            ? Framework.OfWholeDay.Any(framework => framework.Title == title && framework.WaitsForStore)
            : Event.MustKeepUsers && title == Framework.WithPackage.Title;
}
