using Holdfast.Limiting;

namespace Holdfast.Admin;

/// <summary>One cause of refusals, as the status shows it.</summary>
/// <param name="Kind">As the label of <c>holdfast_refusals_total</c>.</param>
/// <param name="Count">Since the start of the process.</param>
/// <param name="LastClient">An address.</param>
internal sealed record RefusalView(string Kind, string Cause, string Remedy, long Count, DateTimeOffset Last, string LastClient)
{
    private const int Most = 20;

    /// <summary>The alert is a ticket, which may wait for a day.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromDays(1);

    public static List<RefusalView> ReadRecent(Refusals refusals, TimeProvider time) =>
        [.. refusals.ReadSince(time.GetUtcNow() - s_recent).Take(Most).Select(Of)];

    private static RefusalView Of(RefusalReport report)
    {
        var (kind, cause, remedy) = report.Refusal;
        return new(Refusals.NameOf(kind), cause, remedy, report.Count, report.Last, report.LastClient);
    }
}
