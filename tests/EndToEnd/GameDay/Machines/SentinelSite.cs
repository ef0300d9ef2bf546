namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>Redis with two replicas and three Sentinels. haproxy finds the primary, so that the applications stay unchanged.</summary>
internal sealed class SentinelSite : IRackStore
{
    private const string Haproxy = """
        listen redis
          mode tcp
          bind :6379
          timeout connect 1s
          timeout client 1h
          timeout server 1h
          option tcp-check
          tcp-check send INFO\ replication\r\n
          tcp-check expect rstring min_slaves_good_slaves:[12]
          default-server check inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
          server store1 store1:6379
          server store2 store2:6379
          server store3 store3:6379
        """;

    public Rack Rack { get; } = new();

    public Uri Redis => new($"redis://{Rack.WebAddress}:6379");

    public Uri? Sessions => null;

    public async Task StartAsync()
    {
        string[] packages = ["redis-server", "haproxy"];
        await Rack.StartAsync(debian: 12, packages, packages);
        foreach (var machine in Rack.Stores.Append(Rack.Web))
        {
            await Rack.RunAsync(machine, "systemctl disable --now redis-server haproxy");
        }

        var first = await Rack.RunAsync(Rack.Web, "getent hosts store1 | cut -d' ' -f1");
        foreach (var store in Rack.Stores)
        {
            var role = store == "store1" ? "" : $"replicaof {first} 6379";
            await InstallAsync(
                store,
                "data",
                "redis-server /var/data.conf",
                $"protected-mode no\ndir /var\nappendonly yes\nappendfsync always\nmin-replicas-to-write 1\n{role}"
            );
            await InstallAsync(
                store,
                "watch",
                "redis-server /var/watch.conf --sentinel",
                $"sentinel monitor site {first} 6379 2\nsentinel down-after-milliseconds site 5000\nsentinel failover-timeout site 10000"
            );
        }

        await InstallAsync(Rack.Web, "balance", "haproxy -db -f /var/balance.conf", Haproxy);
        await UntilHealthyAsync();
    }

    public async Task<string[]> RankAsync()
    {
        var roles = await Task.WhenAll(Rack.Stores.Select(store => Rack.RunAsync(store, "redis-cli role | head -n 1")));
        return [.. Rack.Stores.Zip(roles).OrderBy(one => one.Second == "master").Select(one => one.First)];
    }

    public async Task RebootAsync(string machine)
    {
        if ((await RankAsync())[^1] == machine)
        {
            await Rack.UntilAsync(machine, "redis-cli -p 26379 sentinel failover site | grep -qx OK");
            await Rack.UntilAsync(machine, "redis-cli role | grep -qx slave");
        }

        await Rack.RebootAsync(machine, "sleep 1; systemctl reboot");
    }

    public async Task UntilHealthyAsync()
    {
        await Rack.UntilAsync(Rack.Web, "redis-cli info replication | grep -q min_slaves_good_slaves:2");
        foreach (var store in Rack.Stores)
        {
            await Rack.UntilAsync(store, "redis-cli -p 26379 info sentinel | grep -q 'status=ok.*slaves=2,sentinels=3'");
        }
    }

    public ValueTask DisposeAsync() => Rack.DisposeAsync();

    private Task<string> InstallAsync(string machine, string unit, string command, string settings) =>
        Rack.RunAsync(
            machine,
            $"""
            printf '%s\n' '{settings}' >/var/{unit}.conf
            mkdir -p /etc/systemd/system
            printf '[Service]\nExecStart={command}\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/{unit}.service
            systemctl enable --now {unit}
            """
        );
}
