using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Acceptance;

/// <summary>For tests in which the pages of collections split and merge all the time.</summary>
internal static class TinyPages
{
    /// <summary>A leaf has up to four short items, and a branch up to four children. A collection of more than 256 bytes gets pages.</summary>
    public static (string Name, string Value) Setting => Of(64);

    public static (string Name, string Value) Of(int bytes) => ("HOLDFAST__REDIS__PAGE_BYTES", $"{bytes}");

    /// <summary>Returns how many paged collections the last sweep has found; null before the first.</summary>
    public static async Task<int?> CountCollectionsAsync(HoldfastProcess server)
    {
        using HttpClient http = new();
        var count = Regex.Match(
            await http.GetStringAsync(new Uri(server.Admin, "metrics")),
            @"(?m)^holdfast_paged_collections\S* (\d+)"
        );
        return count.Success ? int.Parse(count.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;
    }

    /// <summary>An instance makes no pages before it knows its peers. Only a paged set has a cursor.</summary>
    public static async Task WaitUntilUsedAsync(Uri server)
    {
        await using var client = await RedisSocket.ConnectAsync(server);
        string[] probe = ["SADD", $"probe{server.Port}", .. Enumerable.Range(0, 100).Select(number => $"{number}")];
        await Eventually.TrueAsync(
            async () =>
            {
                await client.AskAsync(probe);
                var cursor = (await client.AskAsync("SSCAN", probe[1], "0", "COUNT", "1")).Split("\r\n")[2];
                await client.AskAsync("DEL", probe[1]);
                return cursor != "0";
            },
            "a paged collection"
        );
    }
}
