namespace Holdfast.Acceptance.RealNodes.Wikimedia;

/// <summary>Puts each result of the scene into the report, and fails the run for those that miss their bar.</summary>
internal sealed class Findings(RunReport report)
{
    public void Check(bool holds, FormattableString result)
    {
        var sentence = FormattableString.Invariant(result);
        report.Note($"- {sentence}");
        report.Fail("in Kask's place", holds ? [] : [sentence]);
    }

    public void CheckAllRight(string when, IReadOnlyCollection<WikiAnswer> answers) =>
        Check(
            answers.Count > 0 && answers.All(answer => answer.IsRight),
            $"{when}, {answers.Count(answer => !answer.IsRight)} of {answers.Count:N0} requests failed or got a wrong answer."
        );
}
