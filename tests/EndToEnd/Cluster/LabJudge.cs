using Holdfast.Testing.Incidents.Judging;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Judges by the lab's oracle, which sees the whole cluster.</summary>
internal sealed class LabJudge(ClusterOnSockets cluster) : IAnswerJudge
{
    public TimeSpan Now => cluster.Now;

    public Task<string?> WrongReadAsync(KeyHistory history, int key, int? version, TimeSpan began, TimeSpan ended) =>
        NewViolationAsync(judge =>
        {
            lock (history)
            {
                judge.Read(history, key, version, began, ended);
            }
        });

    public Task<string?> NotServedAsync(string what, int key, bool isWrite, string said, TimeSpan began, TimeSpan ended) =>
        NewViolationAsync(judge => judge.NotServed(what, key, isWrite, said, began, ended));

    private Task<string?> NewViolationAsync(Action<SiteJudge> report) =>
        cluster.AskAsync(judge =>
        {
            int before = judge.Violations.Count;
            report(judge);
            return judge.Violations.ElementAtOrDefault(before);
        });
}
