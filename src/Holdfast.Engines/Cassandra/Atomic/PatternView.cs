using Holdfast.Values;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>The patterns and the instances of the cluster at one moment, with the rules for adding and removing a pattern.</summary>
/// <param name="HasTables">False on a cluster that has only Kask's table.</param>
/// <param name="Instances">The patterns in the configuration of each running instance, by its name.</param>
internal sealed record PatternView(
    bool HasTables,
    IReadOnlyList<PatternState> Patterns,
    IReadOnlyDictionary<string, IReadOnlyList<string>> Instances
)
{
    public static PatternView WithoutTables { get; } = new(false, [], new Dictionary<string, IReadOnlyList<string>>());

    /// <summary>Those that all instances have, and that are not in the cluster or are leaving it.</summary>
    public IEnumerable<string> ToAdd =>
        Instances
            .Values.SelectMany(patterns => patterns)
            .Distinct()
            .Where(pattern => Find(pattern) is not { IsLeaving: false } && !Lacking(pattern).Any());

    /// <summary>Those that no instance has.</summary>
    public IEnumerable<PatternState> Unwanted => Patterns.Where(state => Lacking(state.Pattern).Count() == Instances.Count);

    /// <summary>None goes while another one comes. Keys that both match would otherwise not be atomic in between.</summary>
    public IEnumerable<PatternState> ToRemoveAt(long nowMs) => ComingAt(nowMs).Any() ? [] : Unwanted;

    public Placement Place(ReadOnlySpan<byte> name, long nowMs)
    {
        Placement furthest = Placement.Plain;
        for (int index = 0; index < Patterns.Count && furthest != Placement.Atomic; index++)
        {
            furthest = Glob.Matches(Patterns[index].Utf8, name) ? Patterns[index].PlacementAt(nowMs) : furthest;
        }

        return furthest;
    }

    /// <summary>Whether a key would go back to Kask's table with this pattern.</summary>
    public bool DependsOn(PatternState state, ReadOnlySpan<byte> name)
    {
        foreach (PatternState other in Patterns.Except(Unwanted).Where(other => !other.IsLeaving))
        {
            if (Glob.Matches(other.Utf8, name))
            {
                return false;
            }
        }

        return Glob.Matches(state.Utf8, name);
    }

    /// <summary>Where the cluster differs from the configuration of an instance, in sentences.</summary>
    /// <param name="refused">The patterns whose removal this instance has refused.</param>
    public IEnumerable<string> Explain(IReadOnlyList<string> configured, IReadOnlySet<string> refused, long nowMs, long noticeMs)
    {
        const string Meanwhile = "Until then, its keys are not atomic";
        foreach (string pattern in configured.Where(pattern => Find(pattern) is not { IsLeaving: false }))
        {
            List<string> lacking = [.. Lacking(pattern).Order(StringComparer.Ordinal)];
            if (!HasTables)
            {
                yield return $"the pattern '{pattern}' needs its table: run 'holdfast schema apply'. {Meanwhile}";
            }
            else if (lacking.Count > 0)
            {
                yield return $"the pattern '{pattern}' takes effect when all instances have it: add it on {string.Join(", ", lacking)}. {Meanwhile}";
            }
        }

        foreach (PatternState state in ComingAt(nowMs).Where(state => configured.Contains(state.Pattern)))
        {
            yield return $"the pattern '{state.Pattern}' takes effect within {noticeMs / 1000} seconds. {Meanwhile}";
        }

        foreach (PatternState state in Patterns.Where(state => !state.IsLeaving && !configured.Contains(state.Pattern)))
        {
            yield return refused.Contains(state.Pattern)
                ? $"the removal of the pattern '{state.Pattern}' is refused, because it has live entries: put it back, or wait until they have ended"
                : $"the pattern '{state.Pattern}' is in force, so this instance follows it without having it. "
                    + "It is removed only when no instance has it, and it has no live entries";
        }
    }

    private IEnumerable<PatternState> ComingAt(long nowMs) =>
        Patterns.Where(state => !state.IsLeaving && !state.IsKnownToAllAt(nowMs));

    private PatternState? Find(string pattern) => Patterns.FirstOrDefault(state => state.Pattern == pattern);

    private IEnumerable<string> Lacking(string pattern) =>
        Instances.Where(instance => !instance.Value.Contains(pattern)).Select(instance => instance.Key);
}
