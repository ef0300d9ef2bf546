namespace Holdfast.Configuration;

internal sealed class FinalLogoutOptions
{
    /// <summary>Zero for off.</summary>
    public TimeSpan Time;

    /// <summary>Empty exactly if it is off.</summary>
    public IReadOnlyList<string> Prefixes = [];

    /// <summary>Returns each mistake, with the paths of its settings.</summary>
    public IEnumerable<(string[] Paths, string Message)> Check()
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

        if (Time > TimeSpan.Zero && Prefixes.Count == 0)
        {
            yield return (
                [TimePath],
                $"given without {PrefixesPath}: name how the keys of sessions start, such as ['sess:'], "
                    + "so that other keys can be written again after a delete"
            );
        }

        if (Time > TimeSpan.Zero && Time < TimeSpan.FromSeconds(1))
        {
            yield return ([TimePath], "too short for a slow request: give 1s or more, or 0s for off");
        }
    }
}
