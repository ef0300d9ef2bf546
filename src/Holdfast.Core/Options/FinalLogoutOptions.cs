namespace Holdfast.Options;

public sealed class FinalLogoutOptions
{
    /// <summary>Zero turns final logouts off.</summary>
    public TimeSpan Time = TimeSpan.FromHours(1);

    public IReadOnlyList<string> Prefixes = [];

    /// <summary>Returns each mistake, with the paths of its settings.</summary>
    public IEnumerable<(string[] Paths, string Message)> Check()
    {
        const string TimePath = "sessions.final_logout";
        if (Time > TimeSpan.Zero && Time < TimeSpan.FromSeconds(1))
        {
            yield return ([TimePath], "too short for a slow request: give 1s or more, or 0s to turn final logouts off");
        }
    }
}
