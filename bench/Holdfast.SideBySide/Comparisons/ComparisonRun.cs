using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>What the command line has chosen, and where a comparison puts its data, its progress and its page.</summary>
internal sealed record ComparisonRun(string Repository, string Folder, string Results, IReadOnlyList<Build> Builds)
{
    private readonly SortedSet<string> _missing = [];

    public required SessionSet Sessions { get; init; }

    /// <summary>The numbers of sessions in the large stores.</summary>
    public required IReadOnlyList<int> Sizes { get; init; }

    public int? Rounds { get; init; }

    public double? Seconds { get; init; }

#pragma warning disable RS0030 // This is a command line.
    public static void Say(string text) => Console.WriteLine(text);
#pragma warning restore RS0030

    public static Measured Measure(string title, IReadOnlyList<Contestant> contestants, RunSettings settings, Workload workload)
    {
        var rounds = PairedRounds.Measure(contestants, settings, workload);
        var rates = rounds.Names.Select(name => $"{name} {rounds.Figures(name, sample => sample.Rate).Median:N0}/s");
        Say($"{title}: {string.Join(", ", rates)}");
        return new Measured(title, rounds);
    }

    /// <summary>A comparison's own defaults, unless the command line says otherwise.</summary>
    public RunSettings Settings(int rounds, double seconds) => new(Rounds ?? rounds, TimeSpan.FromSeconds(Seconds ?? seconds));

    /// <param name="name">The folder that the starter uses and then deletes. Starters that run together need different folders.</param>
    public Starter NewStarter(string name = "servers") =>
        new(Repository, Directory.CreateDirectory(Path.Combine(Folder, name)).FullName);

    /// <summary>Whether a program is installed. If not, the output and the page name it.</summary>
    public bool Has(string program)
    {
        var exists = Tool.Exists(program);
        if (!exists && _missing.Add(program))
        {
            Say($"{program} is not on the PATH, so it is left out. Install it to have its figures.");
        }

        return exists;
    }

    /// <summary>The version of Redis or Valkey.</summary>
    public string VersionOf(string server) =>
        Has(server) ? Tool.Run(server, "--version").Split("v=")[1].Split(' ')[0] : "(absent)";

    public Document Begin(string title, RunSettings settings, string method)
    {
        var document = new Document(
            title,
            $"{Machine.Describe(TimeProvider.System)} The data is on {Machine.Filesystem(Folder)}.",
            $"{method}\n\nEach contestant warms up for {PairedRounds.MinWarmUps} rounds, and longer while its JIT compiler is busy. "
                + "Then they take turns, in a changing order, for "
                + $"{settings.Rounds} rounds of {settings.RoundLength.TotalSeconds:0.##} s. Figures are medians, "
                + "and ratios are ratios of medians. Processor time is that of the server, from `/proc/PID/stat`."
        );
        if (_missing.Count > 0)
        {
            document.Paragraph($"Not installed, and left out: {string.Join(", ", _missing)}.");
        }

        return document;
    }

    public Task SaveAsync(string name, Document document)
    {
        _missing.Clear();
        Say($"\n{document.Text}");
        return File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Results).FullName, $"{name}.md"), document.Text);
    }
}
