using Xunit;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>The verdict on a scene, which needs no nodes.</summary>
public sealed class TallyTests
{
    [Theory]
    [InlineData(false, new string[0])]
    [InlineData(true, new[] { "slow", "lost-dc" })]
    public void Only_atomic_keys_may_fail_and_only_on_a_slow_or_lost_cluster(bool isAtomic, string[] excusing)
    {
        Tally tally = Of(requests: 2);
        tally.Failed.Enqueue("503");

        Assert.Equal(excusing, Excusing(tally, isAtomic));
    }

    [Fact]
    public void No_scene_excuses_that_every_request_failed()
    {
        Tally tally = Of(requests: 1);
        tally.Failed.Enqueue("503");

        Assert.Empty(Excusing(tally, isAtomic: true));
    }

    [Fact]
    public void Only_a_lost_data_centre_excuses_a_stale_answer_and_nothing_a_foreign_one()
    {
        Tally tally = Of(requests: 2);
        tally.Stale.Enqueue("an older value");
        Assert.Equal(["lost-dc"], Excusing(tally, isAtomic: true));

        tally.Wrong.Enqueue("the value of another key");
        Assert.Empty(Excusing(tally, isAtomic: true));
    }

    [Theory]
    [InlineData(0.5, 100)]
    [InlineData(0.99, 198)]
    [InlineData(1, 200)]
    public void A_percentile_is_the_latency_of_a_request(double share, double milliseconds) =>
        Assert.Equal(milliseconds, Of(requests: 200).Percentile(share));

    private static IEnumerable<string> Excusing(Tally tally, bool isAtomic) =>
        Scene.All.Where(scene => !tally.Problems(scene, isAtomic).Any()).Select(scene => scene.Name);

    private static Tally Of(int requests)
    {
        Tally tally = new();
        for (int milliseconds = requests; milliseconds > 0; milliseconds--)
        {
            tally.Milliseconds.Enqueue(milliseconds);
        }

        return tally;
    }
}
