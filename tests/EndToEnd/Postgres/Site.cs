using System.Text.Json;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Two instances on one database, with their users.</summary>
internal sealed class Site(HoldfastProcess[] instances) : IAsyncDisposable
{
    public CheckedUsers Users { get; } = new([.. instances.Select(instance => instance.Redis!)]);

    /// <summary>Requests have the product's own time limit if the variable HOLDFAST_TEST_REAL_DEADLINE is 1. That needs a quiet machine.</summary>
    public static async Task<Site> StartAsync(params string[] hosts)
    {
        (string, string)[] deadline =
            Environment.GetEnvironmentVariable("HOLDFAST_TEST_REAL_DEADLINE") == "1" ? [] : [HoldfastProcess.LongDeadline];
        string url = RealPostgres.UrlOf(hosts);

        // The order of the hosts must not matter.
        Site site = new(
            await Task.WhenAll(
                HoldfastProcess.StartOnPostgresAsync(url, deadline),
                HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(hosts.Reverse()), deadline)
            )
        );
        site.Users.Start();
        return site;
    }

    /// <summary>Waits until each instance gives a host this state.</summary>
    public async Task WaitForAsync(string address, string state)
    {
        using HttpClient http = new();
        foreach (HoldfastProcess instance in instances)
        {
            await Eventually.TrueAsync(
                async () =>
                    JsonElement
                        .Parse(await http.GetStringAsync(new Uri(instance.Admin, "admin/status")))
                        .GetProperty("hosts")
                        .EnumerateArray()
                        .Any(host =>
                            host.GetProperty("address").ValueEquals(address) && host.GetProperty("state").ValueEquals(state)
                        ),
                $"{address} as {state}"
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (HoldfastProcess instance in instances)
        {
            await instance.DisposeAsync();
        }
    }
}
