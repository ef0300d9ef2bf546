namespace Holdfast.Configuration;

internal sealed class FinalLogoutOptions
{
    /// <summary>For named frameworks, unless <see cref="Time"/> is set. Web servers usually end a page by then.</summary>
    public static readonly TimeSpan TimeOfFrameworks = TimeSpan.FromSeconds(60);

    /// <summary>Zero if it is not set.</summary>
    public TimeSpan Time;

    /// <summary>They need a <see cref="Time"/>.</summary>
    public IReadOnlyList<string> Prefixes = [];

    /// <summary>Returns each mistake, with the paths of its settings.</summary>
    public IEnumerable<(string[] Paths, string Message)> Check(bool hasFrameworks)
    {
        const string TimePath = "sessions.final_logout";
        const string PrefixesPath = "sessions.final_logout_prefixes";
        if (Time == TimeSpan.Zero && Prefixes.Count > 0)
        {
            yield return (
                [PrefixesPath],
                $"given without a time in {TimePath}: set that too, such as 60s, or remove the prefixes"
            );
        }

        if (Time > TimeSpan.Zero && Prefixes.Count == 0 && !hasFrameworks)
        {
            yield return (
                [TimePath],
                $"given without {PrefixesPath}: name how the keys of sessions start, such as ['sess:'], "
                    + "so that other keys can be written again after a delete. Or name your framework in sessions.frameworks"
            );
        }

        if (Time > TimeSpan.Zero && Time < TimeSpan.FromSeconds(1))
        {
            yield return ([TimePath], "too short for a slow request: give 1s or more, or leave it out");
        }
    }
}
