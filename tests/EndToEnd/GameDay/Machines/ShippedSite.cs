using System.Text.Json;
using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Admin;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>The set-up of docs/operate/production.md, by the commands of that page, with the native program.</summary>
internal sealed class ShippedSite : IRackStore
{
    private static readonly string s_page = File.ReadAllText(RepositoryRoot.Combine("docs/operate/production.md"));

    public Rack Rack { get; } = new();

    public Uri Redis { get; private set; } = null!;

    public Uri? Sessions => null;

    public async Task StartAsync()
    {
        await Rack.StartAsync(await PackagedInstance.FindProgramAsync());
        await Rack.RunAsync("store1", OfPage("holdfast setup store1 store2 store3 --web web1,web2"));
        foreach (var store in Rack.Stores)
        {
            await Rack.RunAsync(store, $"cd holdfast-setup; host={store}; {OfPage("sudo sh $host/install")}");
        }

        // The applications run outside of the web server's network namespace.
        await Rack.RunAsync(Rack.Web, "echo HOLDFAST__REDIS__LISTEN_ADDRESS=0.0.0.0 >>/etc/holdfast/proxy-environment");
        await Rack.RunAsync(Rack.Web, $"cd holdfast-setup; {OfPage("sudo sh web/install")}");
        var password = await Rack.RunAsync(Rack.Web, $"cat {OfPage("holdfast-setup/secrets/redis-password")}");
        Redis = new($"redis://:{password}@{Rack.WebAddress}:6379");
        await UntilHealthyAsync();
        foreach (var target in (string[])["store1:8080", "store1:8008", "holdfast-proxy:8091"])
        {
            await Rack.RunAsync(
                Rack.Web,
                $"curl -fsS --cacert holdfast-setup/prometheus/ca.pem --connect-to holdfast-proxy::web: https://{target}/metrics | grep -c -e ^holdfast_ -e ^patroni_dcs_last_seen"
            );
        }
    }

    public async Task<string[]> RankAsync()
    {
        var members = await Rack.RunAsync(
            "store1",
            $"{OfPage("sudo patronictl -c /etc/patroni/config.yml list")} -f json 2>/dev/null"
        );
        string[] roles = ["Replica", "Sync Standby", "Leader"];
        return
        [
            .. from member in JsonElement.Parse(members).EnumerateArray()
            orderby Array.IndexOf(roles, member.GetProperty("Role").GetString())
            select member.GetProperty("Member").GetString(),
        ];
    }

    public Task RebootAsync(string machine) => Rack.RebootAsync(machine, OfPage("sudo holdfast-check && sudo systemctl reboot"));

    public Task ReplaceAsync(string machine) =>
        Rack.RunAsync(
            machine,
            $"cd holdfast-setup; {OfPage("sudo sh store2/install --replace").Replace("store2", machine, StringComparison.Ordinal)}"
        );

    public async Task UntilHealthyAsync()
    {
        foreach (var store in Rack.Stores)
        {
            await Rack.RunAsync(store, OfPage("sudo holdfast-check"));
        }

        await Rack.RunAsync(Rack.Web, "holdfast status --proxy --wait 5m");
    }

    public async Task<StatusView[]> ReadStatusesAsync() =>
        Array.ConvertAll(
            await Task.WhenAll(
                Rack.Stores.Select(store => Rack.RunAsync(store, $"curl -s 127.0.0.1:8089{StatusEndpoints.StatusPath}"))
            ),
            text => JsonSerializer.Deserialize(text, AdminJson.Default.StatusView)!
        );

    public ValueTask DisposeAsync() => Rack.DisposeAsync();

    private static string OfPage(string command)
    {
        Assert.Contains(command, s_page, StringComparison.Ordinal);
        return command.Replace("sudo ", "", StringComparison.Ordinal);
    }
}
