using Holdfast.Engines.Cassandra.Cql.Health;
using static System.FormattableString;

namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

/// <summary>Says in an operator's words why a coordinator changed its state.</summary>
internal static class StateChangeText
{
    /// <summary>For a change without evidence. The text follows the address of the coordinator.</summary>
    public static string Describe(StateChange change) =>
        change.Reason switch
        {
            StateChangeReason.Connected => "is connected, and gets requests once it passes its test reads",
            StateChangeReason.ProbePassed => "passed a test read, and gets requests again if it passes the next ones",
            StateChangeReason.Proven => "is in service and gets requests",
            StateChangeReason.ConnectionsLost => "gets no requests: its connection was lost",
            StateChangeReason.DataCenterLost => "gets no requests: no node of its data centre serves",
            StateChangeReason.Operator when change.To == CoordinatorState.Draining => "gets no requests: an operator drained it",
            StateChangeReason.Operator => "was undrained by an operator, and gets requests once it passes its test reads",
            _ => $"is now in the state {change.To}",
        };

    /// <summary>What speaks for an ejection.</summary>
    /// <param name="reason">The rule that was met.</param>
    /// <param name="evidence">What was counted.</param>
    /// <param name="servedBy">The address of the coordinator that served the same request; null if there is none.</param>
    public static string Describe(StateChangeReason reason, Evidence evidence, string? servedBy)
    {
        string requests = Count(evidence.Count, "request");
        string other = servedBy ?? "another node";
        string failure = reason switch
        {
            StateChangeReason.Bootstrapping => "it is still joining the cluster",
            StateChangeReason.AttributableFailures => $"it failed {requests} in a row",
            StateChangeReason.ProbeContradicted => $"it failed {Count(evidence.Count, "test read")} that {other} could serve",
            StateChangeReason.ContradictedTimeout => $"it was too slow for {requests} that {other} could serve",
            _ => $"it failed {requests} that {other} could serve",
        };
        return evidence.Required > 0
            ? Invariant($"{failure} (it reached {evidence.Alive} of the {evidence.Required} replicas that it needs)")
            : failure;
    }

    private static string Count(int count, string thing) => count == 1 ? $"1 {thing}" : Invariant($"{count} {thing}s");
}
