using System.CommandLine;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Comparisons;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;

var comparisons = new Dictionary<string, Func<ComparisonRun, Task>>
{
    ["pages"] = FrameworkPages.RunAsync,
    ["redis"] = RedisClients.RunAsync,
    ["http"] = HttpClients.RunAsync,
    ["millions"] = run => new MillionSessions(run).RunAsync(),
    ["restart"] = run => new RestartWaits(run).RunAsync(),
    ["proxy"] = ProxyRounds.RunAsync,
    ["postgres"] = PostgresRounds.RunAsync,
    ["recommended"] = RecommendedSetUp.RunAsync,
    ["steady"] = SteadyPages.RunAsync,
    ["start"] = Starts.RunAsync,
    ["collections"] = LargeCollections.RunAsync,
    ["users"] = UserIndexes.RunAsync,
    ["messages"] = MessageDelays.RunAsync,
    ["vacuum"] = OpenTransaction.RunAsync,
    ["cassandra"] = ClusterRounds.RunAsync,
};

var parts = new Argument<string[]>("parts") { Arity = ArgumentArity.OneOrMore };
parts.AcceptOnlyFromAmong([.. comparisons.Keys]);

// bench/run describes the options.
var repository = new Option<string>("--repository") { Required = true };
var holdfast = new Option<string[]>("--holdfast") { Required = true };
var rounds = new Option<int?>("--rounds");
var seconds = new Option<double?>("--seconds");
var keys = new Option<int>("--keys") { DefaultValueFactory = _ => 10_000 };
var valueBytes = new Option<int>("--value-bytes") { DefaultValueFactory = _ => 1024 };
var sizes = new Option<int[]>("--sessions") { DefaultValueFactory = _ => [300_000, 3_000_000] };
var results = new Option<string>("--results");
var temporary = new Option<string>("--temp")
{
    DefaultValueFactory = _ => Environment.GetEnvironmentVariable("HOLDFAST_BENCH_TEMP") ?? "/var/tmp",
};

var command = new RootCommand("Measures Holdfast beside its peers. Start it through bench/run.")
{
    parts,
    repository,
    holdfast,
    rounds,
    seconds,
    keys,
    valueBytes,
    sizes,
    results,
    temporary,
};
command.SetAction(async parsed =>
{
    var root = parsed.GetValue(repository)!;
    var run = new ComparisonRun(
        root,
        Path.GetFullPath(Path.Combine(parsed.GetValue(temporary)!, $"holdfast-bench-{Environment.ProcessId}")),
        parsed.GetValue(results) ?? Path.Combine(root, "bench/results"),
        [.. parsed.GetValue(holdfast)!.Select(Build.Parse)]
    )
    {
        Sessions = new SessionSet(parsed.GetValue(keys), parsed.GetValue(valueBytes), seed: 1),
        Sizes = [.. parsed.GetValue(sizes)!.Distinct()],
        Rounds = parsed.GetValue(rounds),
        Seconds = parsed.GetValue(seconds),
    };
    if (Problem(run) is { } problem)
    {
        ComparisonRun.Say(problem);
        return 64;
    }

    Directory.CreateDirectory(run.Folder);
    try
    {
        var status = 0;
        foreach (var part in parsed.GetValue(parts)!)
        {
            try
            {
                await comparisons[part](run);
            }
            catch (InvalidOperationException failure)
            {
                ComparisonRun.Say($"'{part}' failed, and its page is unchanged: {failure.Message}");
                status = 1;
            }
        }

        return status;
    }
    finally
    {
        Directory.Delete(run.Folder, recursive: true);
    }
});
return await command.Parse(args).InvokeAsync();

static string? Problem(ComparisonRun run)
{
    if (run.Rounds <= 0 || run.Seconds <= 0 || run.Sessions.Count <= 0 || run.Sizes.Min() <= 0)
    {
        return "--rounds, --seconds, --keys and --sessions must be above 0.";
    }

    if (run.Builds.FirstOrDefault(build => !File.Exists(build.Program)) is { } absent)
    {
        return $"{absent.Program} does not exist. Build it, or name another program with --holdfast.";
    }

    if (run.Builds.DistinctBy(build => build.Name).Count() < run.Builds.Count)
    {
        return "Give each build a name of its own: --holdfast NAME=PATH.";
    }

    return Machine.Filesystem(run.Folder).StartsWith("tmpfs", StringComparison.Ordinal)
        ? $"{run.Folder} is in memory, where writes cost nothing. Name a folder on a disk with --temp."
        : null;
}
