using System.Globalization;

namespace Holdfast.Acceptance.Logout;

/// <summary>Turns <c>sessions.final_logout</c> on in a process, and reads what it has done.</summary>
internal static class FinalLogout
{
    /// <summary>With a port for Redis clients. The time outlasts any pause of the machine.</summary>
    /// <param name="prefixes">With commas between.</param>
    public static (string Name, string Value)[] For(string prefixes) =>
        [
            ("HOLDFAST__SESSIONS__FINAL_LOGOUT", "1h"),
            ("HOLDFAST__SESSIONS__FINAL_LOGOUT_PREFIXES", prefixes),
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
        ];

    public static async Task<int> CountDroppedAsync(HoldfastProcess store)
    {
        using HttpClient http = new();
        string scrape = await http.GetStringAsync(new Uri(store.Admin, "metrics"));
        string series = scrape
            .Split('\n')
            .Single(line => line.StartsWith("holdfast_logout_dropped_writes_total{} ", StringComparison.Ordinal));
        return int.Parse(series.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
