using Xunit;

namespace Holdfast.Lab.Tests.Model;

public sealed class ModelCheckTests(ITestOutputHelper output)
{
    private static ulong Seeds => (ulong)TestRun.Count(50, whenLong: 100, whenSoak: 500);

    private const string Replays = "HOLDFAST_LAB_SEED";

    /// <summary>With HOLDFAST_LAB_SEED set, that one seed, with all that happens in it.</summary>
    private static ulong? Wanted => ulong.TryParse(Environment.GetEnvironmentVariable(Replays), out var seed) ? seed : null;

    [Fact]
    public void No_acknowledged_write_is_unreadable_unless_the_cluster_lost_it_by_its_own_rules()
    {
        var simulated = TimeSpan.Zero;
        int acknowledged = 0, failed = 0, judged = 0, lost = 0, lossy = 0, expired = 0;
        if (Wanted is { } wanted)
        {
            var explained = Explain(wanted, out var violations);
            output.WriteLine(explained);
            Assert.True(violations == 0, $"seed {wanted}: {violations} violations");
            return;
        }

        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var history = new RandomHistory(seed).Run();
            if (history.Violations.Count > 0)
            {
                Assert.Fail($"{Explain(seed, out _)}\n{Replays}={seed} replays it");
            }

            simulated += history.Simulated;
            acknowledged += history.Acknowledged;
            failed += history.Failed;
            judged += history.Judged;
            expired += history.Expired;
            lost += history.LostByTheCluster;
            lossy += history.LostByTheCluster > 0 ? 1 : 0;
        }

        output.WriteLine($"{Seeds} seeds: {acknowledged} answered well, {failed} failed, {judged} judged by the oracle, {expired} reads of what had expired; "
            + $"{lost} keys lost by the cluster in {lossy} schedules; {simulated.TotalHours:F1} h simulated");
        Assert.True(lost > 0, "no schedule lost a write: the faults that lose data did nothing");
        Assert.True(expired > 0, "no value expired");
        Assert.True(judged > acknowledged / 2, "the oracle judged too little to prove anything");
    }

    [Fact]
    public void A_seed_replays_exactly()
    {
        for (ulong seed = 1; seed <= 5; seed++)
        {
            var once = new RandomHistory(seed).Run();
            var again = new RandomHistory(seed).Run();
            Assert.Equal((seed, once.Trace.Count, once.Trace.Hash), (seed, again.Trace.Count, again.Trace.Hash));
            Assert.NotEqual(once.Trace.Hash, new RandomHistory(seed + 1_000).Run().Trace.Hash);
        }
    }

    /// <summary>The same seed again, with what happened in the cluster before it went wrong.</summary>
    private static string Explain(ulong seed, out int violations)
    {
        var history = new RandomHistory(seed);
        history.Trace.KeepLines();
        history.Run();
        violations = history.Violations.Count;
        var changes = history.Trace.Lines.Where(l => !l.Contains(" write ", StringComparison.Ordinal) && !l.Contains(" read ", StringComparison.Ordinal));
        return $"seed {seed}:\n{string.Join('\n', history.Violations.Take(5))}\n{string.Join('\n', changes)}";
    }
}
