using Holdfast.Testing.Incidents.Judging;

namespace Holdfast.Acceptance.Cluster;

/// <summary>The clock of <see cref="Visitors"/>, and the decision whether the cluster excuses a wrong or failed answer.</summary>
internal interface IAnswerJudge
{
    TimeSpan Now { get; }

    /// <summary>The violation in a read that contradicts the history of its key; null if it is excused.</summary>
    Task<string?> WrongReadAsync(KeyHistory history, int key, int? version, TimeSpan began, TimeSpan ended);

    /// <summary>The violation in a request that was not served; null if it is excused.</summary>
    Task<string?> NotServedAsync(string what, int key, bool isWrite, string said, TimeSpan began, TimeSpan ended);
}
