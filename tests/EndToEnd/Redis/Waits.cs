namespace Holdfast.Acceptance.Redis;

/// <summary>For the tests of commands that wait for the storage.</summary>
internal static class Waits
{
    /// <summary>The longest wait that a user can set. A machine that stands still does not use it up.</summary>
    public static (string Name, string Value) Longest => ("HOLDFAST__REDIS__STORAGE_WAIT", "3m");

    /// <summary>Returns when so many commands have failed their first attempt, and wait.</summary>
    public static async Task UntilWaitingAsync(this HoldfastProcess holdfast, int commands)
    {
        using HttpClient http = new();
        await Eventually.TrueAsync(
            async () =>
                (await http.GetStringAsync(new Uri(holdfast.Admin, "metrics"))).Contains(
                    $"holdfast_redis_waiting_commands{{}} {commands}\n",
                    StringComparison.Ordinal
                ),
            $"{commands} waiting commands"
        );
    }
}
