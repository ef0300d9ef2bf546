namespace Holdfast.Acceptance.History;

/// <summary>Keys with a rule that holds whatever races and kills there are. A violation fails an assertion. Thread-safe.</summary>
internal interface IWorkload
{
    Task BeginAsync(HistoryClient client) => Task.CompletedTask;

    /// <summary>One random request.</summary>
    Task StepAsync(HistoryClient client);

    /// <summary>Checks the history and the final state, after all steps have ended.</summary>
    Task CheckAsync(HistoryClient client);
}
