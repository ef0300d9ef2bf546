namespace Holdfast.Health;

/// <param name="Coordinators">How many coordinators the canaries test.</param>
/// <param name="Failures">One for each coordinator through which they keep failing.</param>
public sealed record CanaryReport(int Coordinators, IReadOnlyList<CanaryFailure> Failures)
{
    /// <summary>The report while canaries are turned off.</summary>
    public static CanaryReport None { get; } = new(0, []);

    /// <summary>True if no coordinator is left that works, so that the requests of users fail at the same step.</summary>
    public bool AllFail => Failures.Count > 0 && Failures.Count == Coordinators;
}

/// <param name="Reason">Never holds a key or a value.</param>
public sealed record CanaryFailure(string Coordinator, string Step, string Reason);
