using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Move;
using Holdfast.Storage;

namespace Holdfast.Admin;

/// <summary>Findings about the storage of an instance.</summary>
internal static class StorageFindings
{
    /// <param name="leftPool">As <see cref="InstanceView.LeftPool"/>.</param>
    public static IEnumerable<Finding> Of(EngineStatus engine, CanaryReport canaries, string? leftPool)
    {
        var isOutage = engine.Health == StatusHealth.Unavailable;
        if (leftPool is not null)
        {
            yield return new(
                Impact.Outage,
                $"This instance has left the pool: {leftPool}.{(isOutage ? $" {engine.Summary}" : "")}"
            );
        }
        else if (FindProblem(engine, canaries) is { } problem)
        {
            yield return problem;
        }

        foreach (var warning in engine.Warnings)
        {
            yield return new(Impact.Warning, warning.Text);
        }

        foreach (var failure in canaries.Failures)
        {
            yield return new(
                Impact.Warning,
                $"The canary through {failure.Coordinator} fails at its step '{failure.Step}': {failure.Reason}"
            );
        }
    }

    /// <summary>During a move, a healthy engine does not mean that sessions are served.</summary>
    public static IEnumerable<Finding> OfMove(MoveView move, StoreHealth health, string? failedWrite)
    {
        if (!move.IsShown)
        {
            yield break;
        }

        if (!health.IsHealthy)
        {
            yield return health.CanRead
                ? new(Impact.ClientsFail, $"Only sessions that are copied can be read: {health.Reason}.")
                : new(Impact.Outage, EngineStatus.Of(health).Summary);
        }
        else if (failedWrite is not null)
        {
            yield return new(Impact.ClientsFail, $"Forwarded writes fail: {failedWrite}.");
        }

        foreach (var warning in move.ListFindings())
        {
            yield return new(Impact.Warning, warning);
        }
    }

    /// <param name="databaseCount"><c>redis.databases</c>.</param>
    public static IEnumerable<Finding> OfHiddenDatabases(SessionCount sessions, int databaseCount)
    {
        if (sessions.Databases?.Where(one => one.Database >= databaseCount).ToList() is [.., var last] hidden)
        {
            yield return new(
                Impact.Warning,
                $"redis.databases is {databaseCount}, so clients cannot reach {SessionCount.Of(hidden).Summary}. "
                    + $"Set it to {last.Database + 1} or more, or end them, as with 'holdfast sessions end-all --database {last.Database}'."
            );
        }
    }

    /// <summary>What the background checks have last seen. Proxies ask too often for a question to the engine.</summary>
    /// <param name="problem">As <see cref="ServiceHealth.WriteProblem"/>.</param>
    public static IEnumerable<Finding> OfLastChecks(string? problem, CanaryReport canaries) =>
        problem is not null ? [FailingWrites(problem)]
        : canaries.AllFail ? [FailingCanaries(canaries.Failures[0])]
        : [];

    /// <summary>One fault of the storage has several symptoms. This returns the symptom that says most about the cause.</summary>
    private static Finding? FindProblem(EngineStatus engine, CanaryReport canaries) =>
        engine switch
        {
            { Health: StatusHealth.Unavailable } => new(Impact.Outage, engine.Summary),
            { Disk.TakesWrites: false } => new(Impact.ClientsFail, engine.Summary),
            { WriteProblem: { } problem } => FailingWrites(problem),
            _ when canaries.AllFail => FailingCanaries(canaries.Failures[0]),
            { Health: StatusHealth.Degraded } => new(Impact.AtRisk, engine.Summary),
            _ when engine.Warnings.Any(warning => warning.LosesWrites) => new(
                Impact.AtRisk,
                "All sessions are served, but acknowledged writes can be lost: see the warnings."
            ),
            _ => null,
        };

    private static Finding FailingWrites(string problem) =>
        new(Impact.ClientsFail, $"Sessions can be read, but writes fail: {problem.TrimEnd('.')}.")
        {
            PublicText = "Sessions can be read, but writes fail, because the storage does not take them.",
        };

    private static Finding FailingCanaries(CanaryFailure failure)
    {
        const string Start = "All test sessions fail, and requests of users probably do too.";
        return new(Impact.ClientsFail, $"{Start} Step '{failure.Step}': {failure.Reason.TrimEnd('.')}.") { PublicText = Start };
    }
}
