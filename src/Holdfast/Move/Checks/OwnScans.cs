using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move.Checks;

/// <summary>Keeps a check from taking the SCAN commands of an earlier check for the site's, and from demanding listing for them.</summary>
/// <remarks>
/// A check may store nothing, so it counts in the old store's statistics. For each SCAN it sends one SUBSTR, which only reads.
/// Applications do not send SUBSTR, because Redis 2.0 has renamed it to GETRANGE.
/// </remarks>
internal static class OwnScans
{
    private const string Counter = "SUBSTR";

    public static async Task CountAsync(OldStore old, int scans)
    {
        var redis = await old.ConnectAsync();
        try
        {
            await Task.WhenAll(Enumerable.Range(0, scans).Select(_ => redis.ExecuteAsync(0, Counter, "holdfast:check", 0, 0)));
        }
        catch (StoreFailedException)
        {
            // The store forbids the command. The next check then asks for listing, which does no harm.
        }
    }

    /// <summary>Returns the statistics without the commands that <see cref="CountAsync"/> has counted or sent.</summary>
    public static List<(string Name, long Calls)> Subtract(IEnumerable<(string Name, long Calls)> statistics)
    {
        var calls = statistics.ToDictionary(command => command.Name, command => command.Calls);
        var own = Math.Min(calls.GetValueOrDefault("SCAN"), calls.GetValueOrDefault(Counter));
        return
        [
            .. from command in calls
            let ofSite = command.Value - (command.Key is "SCAN" or Counter ? own : 0)
            where ofSite > 0
            select (command.Key, ofSite),
        ];
    }
}
