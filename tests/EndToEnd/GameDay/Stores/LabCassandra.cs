using System.Collections.Concurrent;
using System.Net;
using Holdfast.Acceptance.Cluster;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>The lab's cluster. Database 0 lies in Kask's table, except for the hashes of ASP.NET Core. Django's database 1 is atomic.</summary>
internal sealed class LabCassandra : ICuttableStorage
{
    private ClusterOnSockets? _cluster;

    public async Task<string[]> StartAsync()
    {
        _cluster = await ClusterOnSockets.StartAsync(seed: 19);
        var settings =
            $"cassandra: {{hosts: [{string.Join(", ", _cluster.Hosts)}], port: {_cluster.Port}, local_dc: eqiad, atomic_keys: ['????????-????-*']}}";
        return [settings, settings];
    }

    /// <summary>A client learns the nodes' own addresses, so no relay can stand between them.</summary>
    public Action Cut(int number, Instance instance)
    {
        TaskCompletionSource healed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ConcurrentDictionary<IPEndPoint, bool> isCut = [];
        _cluster!.HoldUp = client =>
            isCut.GetOrAdd(client, _ => HasSocket(instance.ProcessId, client.Port)) ? healed.Task : Task.CompletedTask;
        return () =>
        {
            _cluster.HoldUp = _ => Task.CompletedTask;
            healed.SetResult();
        };
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;

    private static bool HasSocket(int process, int localPort)
    {
        var sockets =
            from table in new[] { "/proc/net/tcp", "/proc/net/tcp6" }.Where(File.Exists)
            from line in File.ReadLines(table)
            let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where columns[1].EndsWith($":{localPort:X4}", StringComparison.Ordinal)
            select $"socket:[{columns[9]}]";
        return Directory
            .GetFileSystemEntries($"/proc/{process}/fd")
            .Select(file => new FileInfo(file).LinkTarget)
            .Intersect(sockets)
            .Any();
    }
}
