using System.Buffers.Binary;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Xunit;

namespace Holdfast.Acceptance.RealNodes.Wikimedia;

/// <summary>Real nodes as Kask finds them: TLS without addresses, a role with two grants, and Kask's table alone.</summary>
/// <remarks>Each node has its data on a tmpfs, whose size can change. <c>tests/real-cassandra</c> gives the run its own mounts.</remarks>
internal sealed class WikimediaCluster(RunOptions options) : IAsyncDisposable
{
    public const int RoomyDiskMegabytes = 1_000;

    private const string Keyspace = "sessions";

    private CqlCluster? _admin;

    public RealCluster Real { get; } = new(options with { IsSecure = true, IsAsWikimedia = true });

    public CqlClusterOptions Client => Real.Client with { Keyspace = Keyspace };

    public async Task StartAsync()
    {
        foreach (var node in Real.Nodes)
        {
            Directory.CreateDirectory(DiskOf(node));
            await MountAsync("-t", "tmpfs", "-o", $"size={RoomyDiskMegabytes}m", "tmpfs", DiskOf(node));
        }

        await Real.StartAsync();
        _admin = await Real.ConnectAsAdminAsync();
        string[] statements =
        [
            SchemaText.Keyspace(Keyspace, [.. Real.DataCenters.Select(name => KeyValuePair.Create(name, 3))]),
            SchemaText.Table(Keyspace, "values"),
            $"GRANT SELECT ON {Keyspace}.\"values\" TO {Client.Username}",
            $"GRANT MODIFY ON {Keyspace}.\"values\" TO {Client.Username}",
        ];
        using var patience = Eventually.CancelAtLimit();
        Assert.Null(await SchemaInstaller.ApplyAsync(_admin, statements, TimeProvider.System, patience.Token));
    }

    /// <summary>The reads and writes of the table that the local nodes have coordinated, whether they succeeded or not.</summary>
    public async Task<(long Reads, long Writes)> CountAsync() => (await CountAsync("read"), await CountAsync("write"));

    public async Task ResizeDisksAsync(int megabytes)
    {
        foreach (var node in Real.Nodes)
        {
            await MountAsync("-o", $"remount,size={megabytes}m", "tmpfs", DiskOf(node));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_admin?.DisposeAsync() ?? default);
        Real.Dispose();
    }

    /// <summary>The commit log lies beside this folder, on the machine's disk.</summary>
    private static string DiskOf(CassandraNode node) => Path.Combine(node.Folder, "data", "data");

    private static async Task MountAsync(params string[] arguments)
    {
        var (succeeded, printed) = await ForeignProgram.RunAsync(".", "mount", arguments);
        Assert.True(succeeded, printed);
    }

    private async Task<long> CountAsync(string operation)
    {
        var question =
            $"SELECT count FROM system_views.coordinator_{operation}_latency WHERE keyspace_name = '{Keyspace}' AND table_name = 'values'";
        long sum = 0;
        foreach (var node in _admin!.Coordinators())
        {
            await Eventually.TrueAsync(
                async () =>
                {
                    using var rows = (await _admin.QueryThroughAsync(node.Host, question, ConsistencyLevel.One, default)).Rows;
                    sum += rows is not null && rows.Read() ? BinaryPrimitives.ReadInt64BigEndian(rows.Column(0)) : 0;
                    return rows is not null;
                },
                $"the counts of {node.Address}"
            );
        }

        return sum;
    }
}
