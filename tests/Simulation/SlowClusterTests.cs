using System.Net;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Simulation.Tests.Sites;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>While the whole cluster is slow, the client serves at least as many requests with protection as without, and sends few more attempts.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SlowClusterTests(ITestOutputHelper output)
{
    private static readonly TimeSpan s_lasts = TimeSpan.FromSeconds(20);

    private static readonly SortedDictionary<string, Slowness> s_all = new(StringComparer.Ordinal)
    {
        ["nodes pause in turn"] = new(60, site => Pause(site, 620, 620, 620)),
        ["nodes pause out of step"] = new(60, site => Pause(site, 602, 620, 639)),
        ["700 requests a second, capacity 500"] = new(700, Overload),
        ["700 requests a second, capacity 500, 90 % reads"] = new(700, Overload, WriteEvery: 10),
        ["700 requests a second, capacity 300"] = new(700, site => site.Lab.Fault("busy", "all", "rate=100", "for=20s")),
        ["300 requests a second, capacity 100"] = new(300, site => site.Lab.Fault("busy", "all", "rate=33", "for=20s")),
        ["60 requests a second, capacity 20"] = new(60, site => site.Lab.Fault("busy", "all", "rate=7", "for=20s")),
        ["a third of the answers late, 60 requests a second"] = new(60, DelayThird),
        ["a third of the answers late, 300 requests a second"] = new(300, DelayThird),
        ["300 to 800 ms, 60 requests a second"] = new(60, Delay),
        ["300 to 800 ms, 300 requests a second"] = new(300, Delay),
    };

    /// <summary>The highest rate takes the most time, so only <c>./test --long</c> compares it.</summary>
    public static TheoryData<string> Names => [.. s_all.Keys.Where(name => TestRun.IsLong || s_all[name].Rate < 700)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Protection_is_never_worse_than_none(string name)
    {
        SlowRun without = new(s_all[name], protection: false);
        SlowRun with = new(s_all[name], protection: true);
        output.WriteLine($"protection off: {without}");
        output.WriteLine($"protection on:  {with}");

        List<string> broken = [.. with.Broken];
        if (with.Served < without.Served)
        {
            broken.Add($"{with.Served} requests were served, and {without.Served} without protection");
        }

        Assert.True(broken.Count == 0, string.Join(Environment.NewLine, broken));
    }

    /// <summary>Cassandra drops writes that wait for 2 s. With too many requests at a coordinator, most writes would be sent twice.</summary>
    [Fact]
    public void A_small_cluster_that_is_asked_for_too_much_gets_no_further_attempts()
    {
        Slowness slowness = new(60, site => site.Lab.Fault("busy", "all", "rate=13", "for=20s"));
        SlowRun without = new(slowness, protection: false);
        SlowRun with = new(slowness, protection: true);
        output.WriteLine($"protection off: {without}");
        output.WriteLine($"protection on:  {with}");

        Assert.Empty(with.Broken);
        Assert.InRange(with.Served, 0.95 * without.Served, double.MaxValue);
    }

    /// <summary>Second attempts and late retries would take the place of requests that can still be served.</summary>
    [Fact]
    public void A_cluster_that_is_asked_for_too_much_serves_as_many_requests_as_it_can()
    {
        const int Capacity = 3 * 167;
        using RequestSite site = new();
        SteadyLoad load = new(site, 700);
        TimeSpan began = site.Now;
        site.Lab.Fault("busy", "all", "rate=167", "for=30s");
        site.Run(25);
        load.Stop();

        // The client has found out by then how much the cluster can do.
        TimeSpan from = began + TimeSpan.FromSeconds(12);
        IReadOnlyList<LoadedRequest> requests = load.Arrived(from, from + TimeSpan.FromSeconds(10));
        double served = requests.Count(request => request.IsServed) / (10.0 * Capacity);
        output.WriteLine(FormattableString.Invariant($"{served:P1} of what the cluster can do"));
        Assert.InRange(served, 0.98, 1.02);
    }

    [Theory]
    [InlineData(60)]
    [InlineData(300)]
    public void One_paused_node_fails_no_request_and_delays_none_after_two_seconds(int rate)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, rate);
        TimeSpan began = site.Now;
        site.Lab.Fault("pause", "eqiad-1", "for=10s");
        site.Run(15);
        load.Stop();

        int failed = load.Requests.Count(request => !request.IsServed);
        double[] times = [.. load.Arrived(began + TimeSpan.FromSeconds(2), began + TimeSpan.FromSeconds(10)).Select(request => request.Took.TotalMilliseconds).Order()];
        double p99 = times[times.Length * 99 / 100];
        output.WriteLine(FormattableString.Invariant(
            $"{load.Requests.Count} requests, {failed} failed; 2 s after the pause began: p99 {p99:0} ms, worst {times[^1]:0} ms"));
        Assert.Equal(0, failed);
        Assert.InRange(p99, 0, 100);
    }

    /// <summary>Pauses each local node for half a second in each of its cycles. The cycles begin a third of a cycle apart.</summary>
    private static void Pause(RequestSite site, params int[] cycles)
    {
        for (int i = 0; i < cycles.Length; i++)
        {
            string node = $"eqiad-{i + 1}";
            for (double at = cycles[i] * i / 3.0; at + 500 <= s_lasts.TotalMilliseconds; at += cycles[i])
            {
                site.Lab.Scheduler.After(TimeSpan.FromMilliseconds(at), () => site.Lab.Fault("pause", node, "for=500ms"));
            }
        }
    }

    /// <summary>Each local node serves 167 requests a second.</summary>
    private static void Overload(RequestSite site) => site.Lab.Fault("busy", "all", "rate=167", "for=20s");

    private static void DelayThird(RequestSite site)
    {
        Random random = new(1);
        site.Transport.Script = asked => asked.IsUsers && random.Next(3) == 0 ? Reply.Nothing.Late(200) : null;
        site.Lab.Scheduler.After(s_lasts, () => site.Transport.Script = _ => null);
    }

    /// <summary>A request is delayed twice: at its coordinator and at a replica.</summary>
    private static void Delay(RequestSite site) => site.Lab.Fault("slow", "all", "floor=150ms", "tail=80ms", "for=20s");

    /// <param name="Rate">Requests a second.</param>
    /// <param name="Begin">Slows the cluster down for <see cref="s_lasts"/>.</param>
    /// <param name="WriteEvery">One of so many requests is a write.</param>
    private sealed record Slowness(double Rate, Action<RequestSite> Begin, int WriteEvery = 3);

    /// <summary>A steady load before, during and after the slowness, and every rule that it broke.</summary>
    private sealed class SlowRun
    {
        private readonly string _figures;

        public SlowRun(Slowness slowness, bool protection)
        {
            TimeSpan deadline = default;
            using RequestSite site = new(set: options =>
            {
                deadline = options.Deadline;
                return protection ? options : options.Unprotected;
            });
            TrafficRecorder traffic = new(site.Lab.Scheduler, site.Cluster);
            SteadyLoad load = new(site, slowness.Rate, slowness.WriteEvery);
            TimeSpan began = site.Now;
            TimeSpan ended = began + s_lasts;
            slowness.Begin(site);
            site.Run(s_lasts.TotalSeconds + 5);
            load.Stop();

            IReadOnlyList<LoadedRequest> slow = load.Arrived(began, ended);
            Served = slow.Count(request => request.IsServed);
            TimeSpan settled = began + TimeSpan.FromSeconds(1);
            int requests = load.Arrived(settled, ended).Count;
            int attempts = site.Transport.Since(settled).Count(asked => asked.At < ended);
            _figures = $"{Served} of {slow.Count} served; {attempts} attempts for {requests} requests; at most {load.MostUnderWay} under way";
            Check(attempts <= 1.05 * requests, $"{attempts} attempts were sent for {requests} requests");

            double most = slowness.Rate * (deadline.TotalSeconds + 0.02); // the client checks deadlines every 5 ms
            Check(load.MostUnderWay <= most, $"{load.MostUnderWay} requests were under way, and {most:0} arrive within the deadline");

            IPEndPoint[] left = [.. site.Local.Where(node => traffic.States(node.ToString()).Any(state => state.State != CoordinatorState.Up))];
            Check(left.Length == 0, $"coordinators left Up: {string.Join(", ", left.Select(node => node.ToString()))}");

            int remote = site.Transport.Since(began).Count(asked => !site.Local.Contains(asked.Node));
            Check(remote == 0, $"{remote} attempts were sent to the other data centre");

            int late = load.Arrived(ended + TimeSpan.FromSeconds(2), site.Now)
                .Count(request => !request.IsServed || request.Took > TimeSpan.FromMilliseconds(100));
            Check(late == 0, $"{late} requests that arrived more than 2 s after the end were not served within 100 ms");
        }

        /// <summary>Requests that arrived while the cluster was slow and were served.</summary>
        public int Served { get; }

        public List<string> Broken { get; } = [];

        public override string ToString() => _figures;

        private void Check(bool holds, string otherwise)
        {
            if (!holds)
            {
                Broken.Add(otherwise);
            }
        }
    }
}
