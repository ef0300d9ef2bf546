using System.Collections.Concurrent;
using System.Globalization;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>Random courses. HOLDFAST_SIMULATION_SEEDS sets how many, HOLDFAST_SIMULATION_SEED replays one with its log.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SeedTests(ITestOutputHelper output)
{
    private const ulong First = 20_230_124_000;

    /// <summary>
    /// Each seed once broke the rule of the other test. The first ones need three things. While nothing is served, connections are opened again at
    /// once. A request without a response goes to each coordinator in turn. The retry budget recovers within two seconds.
    /// </summary>
    [Theory]
    [InlineData(20_230_124_665)]
    [InlineData(20_230_125_042)]
    [InlineData(20_230_125_930)]
    [InlineData(20_230_126_871)]
    [InlineData(20_230_126_959)]
    [InlineData(20_230_154_035)]
    [InlineData(20_230_154_043)]
    [InlineData(20_230_174_016)]
    [InlineData(20_230_174_057)]
    [InlineData(20_230_174_077)]
    [InlineData(20_230_214_037)]
    [InlineData(20_280_134_027)] // a replaced host that no other host knows describes itself
    [InlineData(20_280_214_083)] // while requests hang, connections are opened again at once
    [InlineData(20_641_975_458)] // a coordinator that is full of unanswered attempts still gets a few requests that hang
    [InlineData(20_641_975_576)] // after a peak of latency, a request that hangs is sent again while newer ones are served
    [InlineData(20_649_884_308)] // a delete that is repeated in the local data centre goes to each coordinator in turn
    [InlineData(20_649_885_367)]
    [InlineData(20_940_134_014)]
    [InlineData(20_940_134_115)]
    [InlineData(20_970_144_077)] // no coordinator is asked twice before another one in service has been asked
    [InlineData(20_970_154_073)] // a request that hangs goes to each coordinator in turn, without a further wait
    [InlineData(21_040_174_494)] // the trial of a range has enough time left for a slow response
    [InlineData(21_040_184_059)] // one slow coordinator that is alone in service is not a slow cluster
    [InlineData(21_050_174_490)] // while tokens are scarce, they go to a coordinator that serves
    [InlineData(22_713_184_495)] // a failing write waits for a coordinator on probation that is full
    [InlineData(22_713_185_502)] // a request that hangs reaches several coordinators out of service before its deadline
    [InlineData(23_235_754_662)] // a few very late responses do not prevent second attempts
    [InlineData(23_235_754_936)] // after a peak of latency, requests leave a coordinator that does not answer
    [InlineData(24_785_234_151)] // no request gives up while the trial of its range has an attempt without a response
    [InlineData(27_230_164_135)] // requests that wait for a dead replica leave room for others at their coordinator
    [InlineData(27_230_224_090)] // a coordinator that cannot serve the ranges of other nodes is not healthy
    [InlineData(24_785_234_816)] // no request gives up while a host that accepts connections has not answered yet
    [InlineData(24_785_235_217)] // a request that hangs is sent again when half of its time is over, and when its coordinator serves the range again
    [Trait(TestRun.Trait, TestRun.Long)]
    public void A_schedule_that_once_hurt_somebody_does_so_no_more(ulong seed)
    {
        Course course = Course.Run(seed);
        output.WriteLine(course.ToString());
        output.WriteLine("   " + string.Join(Environment.NewLine + "   ", course.Violations.Take(3)));
        Assert.Empty(course.Violations);
    }

    /// <summary>These seeds once left a request without the attempt that would have been served. They run with every change.</summary>
    [Theory]
    [InlineData(20_230_194_565)] // a write that only one coordinator has failed waits for a second one to connect
    [InlineData(20_277_234_005)] // keys that hang do not use up the tokens that their range needs after the fault
    public void The_attempt_budget_fails_no_request_that_could_be_served(ulong seed) =>
        A_schedule_that_once_hurt_somebody_does_so_no_more(seed);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void No_schedule_of_faults_hurts_a_user_whom_some_coordinator_could_have_served()
    {
        if (ulong.TryParse(Environment.GetEnvironmentVariable("HOLDFAST_SIMULATION_SEED"), CultureInfo.InvariantCulture, out ulong one))
        {
            Course course = Course.Run(one);
            output.WriteLine(string.Join(Environment.NewLine, course.Log));
            output.WriteLine(course.ToString());
            output.WriteLine(string.Join(Environment.NewLine, course.Violations));
            Assert.Empty(course.Violations);
            return;
        }

        int count = int.TryParse(Environment.GetEnvironmentVariable("HOLDFAST_SIMULATION_SEEDS"), CultureInfo.InvariantCulture, out int set) ? set : TestRun.Count(10, whenLong: 25, whenSoak: 2_000);
        ulong first = First + (TestRun.IsLong ? (ulong)TestRun.Seed * 10_000 : 0);
        ConcurrentBag<Course> broken = [];
        long requests = 0, failed = 0, lost = 0;
        Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, i =>
        {
            Course course = Course.Run(first + (ulong)i);
            Interlocked.Add(ref requests, course.Requests);
            Interlocked.Add(ref failed, course.Failed);
            Interlocked.Add(ref lost, course.LostByTheCluster);
            if (course.Violations.Count > 0)
            {
                broken.Add(course);
            }
        });
        output.WriteLine($"{count} seeds from {first}: {requests} requests, {failed} failed when no coordinator could serve, {lost} answers lost by the cluster, {broken.Count} seeds broken");
        foreach (Course course in broken.OrderBy(course => course.Seed).Take(40))
        {
            output.WriteLine(course.ToString());
            output.WriteLine("   " + string.Join(Environment.NewLine + "   ", course.Violations.Take(3)));
        }

        Assert.Empty(broken.Select(course => course.Seed).Order());
    }
}
