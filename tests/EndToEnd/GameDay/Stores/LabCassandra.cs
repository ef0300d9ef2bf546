using System.Collections.Concurrent;
using Holdfast.Acceptance.Cluster;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>The lab's cluster. Database 0 lies in Kask's table, except for the hashes of ASP.NET Core and of its package. Django's database 1 is atomic.</summary>
internal sealed class LabCassandra : ICuttableStorage
{
    private static readonly string[] s_tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    private ClusterOnSockets? _cluster;

    public async Task<string[]> StartAsync()
    {
        _cluster = await ClusterOnSockets.StartAsync(seed: 19);
        var settings =
            $"cassandra: {{hosts: [{string.Join(", ", _cluster.Hosts)}], port: {_cluster.Port}, local_dc: eqiad, atomic_keys: ['????????-????-*', 'holdfast:logins:*']}}";
        return [settings, settings];
    }

    /// <summary>A client learns the nodes' own addresses, so no relay can stand between them.</summary>
    public Action Cut(int number, Instance instance)
    {
        TaskCompletionSource healed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ConcurrentDictionary<int, bool> isCut = new(FindOwners(instance));
        _cluster!.HoldUp = client =>
            isCut.GetOrAdd(client.Port, port => FindOwners(instance).GetValueOrDefault(port)) ? healed.Task : Task.CompletedTask;
        return () =>
        {
            _cluster.HoldUp = _ => Task.CompletedTask;
            healed.SetResult();
        };
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;

    /// <summary>For the port of each client of the cluster, whether it is this instance's. The search is slow enough to stall the lab.</summary>
    private Dictionary<int, bool> FindOwners(Instance instance)
    {
        var cluster = $":{_cluster!.Port:X4} ";
        var files = Directory.GetFileSystemEntries($"/proc/{instance.ProcessId}/fd");
        HashSet<string?> own = [.. files.Select(file => new FileInfo(file).LinkTarget)];
        var sockets =
            from table in s_tables.Where(File.Exists)
            from line in File.ReadLines(table)
            where line.Contains(cluster, StringComparison.Ordinal)
            let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where columns[9] != "0"
            group own.Contains($"socket:[{columns[9]}]") by Convert.ToInt32(columns[1][^4..], 16);
        return sockets.ToDictionary(port => port.Key, port => port.Contains(true));
    }
}
