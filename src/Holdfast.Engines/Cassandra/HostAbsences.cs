namespace Holdfast.Engines.Cassandra;

/// <param name="Id">Stays the same when the host gets another address.</param>
/// <param name="Name">The name for operators.</param>
/// <param name="IsAway">True while it may miss deletes.</param>
internal sealed record HostPresence(string Id, string Name, bool IsAway);

/// <summary>A host was away for so long that it needs a repair.</summary>
internal sealed record Absence(string Name, TimeSpan Length, bool IsOver);

/// <summary>Finds hosts that were away for longer than Cassandra keeps their deletes. Not thread-safe.</summary>
internal sealed class HostAbsences
{
    /// <summary>A client cannot see a repair, so an absence is reported for this time after its end.</summary>
    public static readonly TimeSpan ReportedFor = TimeSpan.FromDays(1);

    // Cassandra's default, for clusters that do not tell their hint window.
    private static readonly TimeSpan s_usualHintWindow = TimeSpan.FromHours(3);

    private Dictionary<string, History> _hosts = [];

    /// <summary>
    /// How long a host may be away without a repair. Hints also expire with the table's <c>gc_grace_seconds</c>.
    /// </summary>
    public static TimeSpan Limit(TimeSpan? hintWindow, int? graceSeconds) =>
        TimeSpan.FromSeconds(Math.Min((hintWindow ?? s_usualHintWindow).TotalSeconds, graceSeconds ?? int.MaxValue));

    /// <summary>
    /// Takes the present state of all hosts, and returns the absences to report. Hosts that have left are forgotten.
    /// </summary>
    public List<Absence> Observe(IEnumerable<HostPresence> hosts, TimeSpan limit, TimeSpan now)
    {
        Dictionary<string, History> present = [];
        List<Absence> absences = [];
        foreach (HostPresence host in hosts)
        {
            History history = present[host.Id] = _hosts.GetValueOrDefault(host.Id) ?? new History();
            history.AwaySince = host.IsAway ? history.AwaySince ?? now : null;
            bool isTooLong = now - history.AwaySince > limit;
            if (isTooLong)
            {
                history.Length = now - history.AwaySince!.Value;
                history.ReportedUntil = now + ReportedFor;
            }

            if (now < history.ReportedUntil)
            {
                absences.Add(new Absence(host.Name, history.Length, IsOver: !isTooLong));
            }
        }

        _hosts = present;
        return absences;
    }

    private sealed class History
    {
        public TimeSpan? AwaySince { get; set; }

        /// <summary>Of the last absence that was too long.</summary>
        public TimeSpan Length { get; set; }

        public TimeSpan ReportedUntil { get; set; }
    }
}
