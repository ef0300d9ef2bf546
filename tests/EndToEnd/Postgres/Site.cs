using System.Text.Json;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Two instances on one database, with their users.</summary>
internal sealed class Site(HoldfastProcess[] instances) : IAsyncDisposable
{
    public CheckedUsers Users { get; } = new([.. instances.Select(instance => instance.Redis!)]);

    /// <summary>The instances have the default timeouts.</summary>
    public static async Task<Site> StartAsync(params string[] hosts)
    {
        string url = RealPostgres.UrlOf(hosts);

        // The order of the hosts must not matter. The users keep their connections, so no instance may leave the pool: on a starved machine,
        // its peer can be silent for a second just when the primary fails.
        (string, string) staysInPool = ("HOLDFAST__READINESS__LEAVE_POOL", "false");
        Site site = new(
            await Task.WhenAll(
                HoldfastProcess.StartOnPostgresAsync(url, staysInPool),
                HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(hosts.Reverse()), staysInPool)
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
