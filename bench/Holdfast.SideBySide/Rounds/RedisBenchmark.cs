using System.Globalization;
using Holdfast.SideBySide.Contestants;

namespace Holdfast.SideBySide.Rounds;

/// <summary>Load from <c>redis-benchmark</c>, the tool with which users compare.</summary>
internal sealed class RedisBenchmark(string command, int keys, int clients, int pipeline = 1)
{
    public const string Program = "redis-benchmark";

    // The tool takes a number of requests and no time. So a contestant's last rate decides how many it gets.
    private readonly Dictionary<string, double> _lastRate = [];

    /// <summary>The tool draws keys at random. After 13 writes for each, two in a million are still missing.</summary>
    public static void Fill(Contestant contestant, int keys) =>
        new RedisBenchmark("set", keys, clients: 32, pipeline: 16).Send(contestant, 13.0 * keys);

    public Sample Run(Contestant contestant, TimeSpan length, int round)
    {
        var rate = round == 0 ? Send(contestant, 1000).Rate : _lastRate[contestant.Name];
        var sample = Send(contestant, rate * length.TotalSeconds);
        _lastRate[contestant.Name] = sample.Rate;
        return sample;
    }

    private Sample Send(Contestant contestant, double about)
    {
        var atOnce = clients * pipeline;
        var requests = (long)Math.Ceiling(about / atOnce) * atOnce;
        var options =
            $"-h 127.0.0.1 -p {contestant.Port} -t {command} -n {requests} -c {clients} -P {pipeline} -r {keys} -d 1024 --csv";
        var before = contestant.ProcessorTime;
        var output = Tool.Run(Program, options.Split(' '));
        var processor = contestant.ProcessorTime - before;

        // The columns: test, rate, mean, least, p50, p95, p99, greatest.
        var cells = output.Trim().Split('\n')[^1].Split(',');
        return new Sample(requests, processor, Rate: Number(cells[1]), P50Ms: Number(cells[4]), P99Ms: Number(cells[6]));
    }

    private static double Number(string cell) => double.Parse(cell.Trim('"'), CultureInfo.InvariantCulture);
}
