using Holdfast.Acceptance.GameDay.Users;

namespace Holdfast.Acceptance.GameDay;

/// <summary>The results of a day in Markdown.</summary>
internal static class ResultTable
{
    public static string Format(IReadOnlyList<EventResult> results, IEnumerable<string> versions, TimeSpan pause)
    {
        string[] columns = [.. results.SelectMany(result => result.Outcomes.Keys).Distinct()];
        string[] lines =
        [
            $"Each application had {Crowd.ActiveUsers} active users, who paused for {pause.TotalSeconds} s between pages, "
                + "and four times as long in the events with several machines. "
                + $"The machine had {Environment.ProcessorCount} processors.",
            "A cell is: users logged out / failed pages.",
            "",
            Row(["event", .. columns, "longest page", "logouts undone", "logouts lost"]),
            $"|{string.Concat(Enumerable.Repeat("---|", columns.Length + 4))}",
            .. results.Select(result =>
                Row([
                    result.Event.Title,
                    .. columns.Select(column => Cell(result, column)),
                    $"{result.Outcomes.Values.Max(outcome => outcome.LongestWait.TotalSeconds):F1} s",
                    $"{result.Outcomes.Values.Sum(outcome => outcome.UndoneLogouts)}",
                    DescribeLostLogouts(result),
                ])
            ),
            "",
            .. versions.Select(version => $"- {version}"),
            .. from result in results
            where result.Stall is not null
            select $"\nThe machine stood still for {result.Stall?.TotalSeconds:F1} s during `{result.Event.Name}`, so that row is not reliable.",
        ];
        return $"{string.Join('\n', lines)}\n";
    }

    private static string Row(string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static string DescribeLostLogouts(EventResult result) =>
        string.Join(
            ", ",
            result
                .Outcomes.Where(column => column.Value.LostLogouts > 0)
                .Select(column => $"{column.Value.LostLogouts} of {column.Key}")
                .DefaultIfEmpty("0")
        );

    private static string Cell(EventResult result, string column) =>
        result.Outcomes.GetValueOrDefault(column) switch
        {
            null => "–",
            { LoggedOut: 0 } outcome => $"0 / {outcome.Failed.Count}",
            var outcome => $"**{outcome.LoggedOut}** / {outcome.Failed.Count}",
        };
}
