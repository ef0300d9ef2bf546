using Holdfast.Engines;
using Holdfast.Health;

namespace Holdfast.Admin;

/// <summary>Problems that the states of the hosts do not show.</summary>
/// <param name="WriteProblem">Why the writes of users fail; null if they do not.</param>
internal sealed record StatusFindings(string? WriteProblem, IReadOnlyList<EngineWarning> Warnings, CanaryReport Canaries)
{
    /// <summary>
    /// Adds the warnings. A problem that hurts users now also makes the state degraded, and becomes the summary.
    /// </summary>
    public StatusView AddTo(StatusView status)
    {
        status = status with
        {
            Warnings =
            [
                .. Warnings.Select(warning => warning.Text),
                .. Canaries.Failures.Select(failure =>
                    $"The canary through {failure.Coordinator} fails at its step '{failure.Step}': {failure.Reason}"
                ),
            ],
        };

        // A full disk of the embedded store already has a summary that names the cause.
        var isExplained = status.Health == StatusHealth.Unavailable || status.Embedded is { TakesWrites: false };
        return !isExplained && FindHarm(status) is { } harm
            ? status with
            {
                Health = StatusHealth.Degraded,
                Summary = harm,
            }
            : status;
    }

    private string? FindHarm(StatusView status)
    {
        if (WriteProblem is not null)
        {
            return $"Sessions can be read, but writes fail: {WriteProblem.TrimEnd('.')}.";
        }

        if (Canaries.AllFail)
        {
            var failure = Canaries.Failures[0];
            return "All test sessions fail, and requests of users probably do too. "
                + $"Step '{failure.Step}': {failure.Reason.TrimEnd('.')}.";
        }

        return status.Health == StatusHealth.Healthy && Warnings.Any(warning => warning.LosesWrites)
            ? "All sessions are served, but acknowledged writes can be lost: see the warnings."
            : null;
    }
}
