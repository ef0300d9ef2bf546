using System.Buffers;
using System.Net;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Requests that Cassandra refuses for a reason that every coordinator would give: a missing grant, a wrong schema, full disks.</summary>
public sealed class RefusalTests
{
    /// <summary>Cassandra forgets the statements of a dropped table, and refuses to prepare them again.</summary>
    private const string Dropped = "dropped table";

    private static readonly SessionKey s_key = new("key"u8.ToArray());

    public static TheoryData<string> Refusals => [nameof(Reply.Unauthorized), nameof(Reply.UnknownTable), Dropped];

    [Theory]
    [MemberData(nameof(Refusals))]
    public void A_refusal_is_a_result_with_the_reason_that_Cassandra_gives(string refusal)
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        site.Transport.Script = asked => asked.IsProbe ? null : refusal switch
        {
            nameof(Reply.Unauthorized) => Reply.Unauthorized,
            Dropped when asked.Opcode == Opcode.Execute => Reply.Unprepared,
            _ => Reply.UnknownTable,
        };

        ReadResult read = site.Await(site.Store!.GetAsync(s_key, CancellationToken.None).AsTask()).Result;
        WriteResult write = Write(site);
        WriteResult delete = Delete(site);

        Assert.Equal((StoreStatus.Unavailable, StoreStatus.Unavailable, StoreStatus.Unavailable), (read.Status, write.Status, delete.Status));
        Assert.All([read.Reason, write.Reason, delete.Reason], reason => Assert.Equal("refused by Cassandra: why", reason));
    }

    /// <summary>Every coordinator knows which disks are full, so another one would refuse as well.</summary>
    [Fact]
    public void Writes_and_deletes_that_full_disks_refuse_are_out_of_space_at_once_and_no_coordinator_is_blamed()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        site.Transport.Script = asked => asked.IsUsers ? Reply.DiskFull : null;
        TimeSpan began = site.Now;

        for (int i = 0; i < 30; i++)
        {
            Assert.Equal(StoreStatus.OutOfSpace, Write(site).Status);
            Assert.Equal(StoreStatus.OutOfSpace, Delete(site).Status);
        }

        Assert.Equal(90, site.Transport.Since(began).Count); // a delete reads the write time first
        AssertNobodyIsBlamed(site);
    }

    /// <summary>The news of a full disk reaches the coordinators one after another.</summary>
    [Fact]
    public void A_coordinator_that_refuses_for_a_full_disk_what_another_one_serves_is_not_blamed()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        int turn = 0;
        site.Transport.Script = asked => !asked.IsUsers ? null : turn++ % 2 == 0 ? Reply.DiskFull.Late(60) : Reply.Nothing.Late(60);

        for (int i = 0; i < 2; i++) // as many second attempts as the budget allows without traffic
        {
            Assert.Equal(StoreStatus.Ok, Write(site).Status);
        }

        AssertNobodyIsBlamed(site);
    }

    /// <summary>One coordinator does not answer. The others refuse the write, so nobody has to ask them again.</summary>
    [Fact]
    public void A_write_that_full_disks_refuse_ends_although_one_coordinator_is_silent()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        IPEndPoint? silent = null;
        site.Transport.Script = asked => !asked.IsUsers ? null
            : (silent ??= asked.Node).Equals(asked.Node) ? Reply.Silence
            : Reply.DiskFull;
        TimeSpan began = site.Now;

        Assert.Equal(StoreStatus.OutOfSpace, Write(site).Status);

        Assert.InRange(site.Now - began, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void Warnings_of_nearly_full_disks_are_counted_and_logged_when_they_begin()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        Reply warned = Reply.Nothing with { Warning = "Guardrail replica_disk_usage violated: Replica disk usage exceeds warning threshold" };
        site.Transport.Script = asked => asked.IsUsers ? warned : null;

        Assert.All(Enumerable.Range(0, 5), _ => Assert.Equal(StoreStatus.Ok, Write(site).Status));
        site.Transport.Script = asked => asked.IsUsers ? warned with { Warning = "Aggregation query used without partition key" } : null;
        Assert.Equal(StoreStatus.Ok, Write(site).Status);

        Assert.Equal(5, site.Cluster.Core.Telemetry.DiskWarnings);
        Assert.Single(site.Log, line => line.Contains("disk", StringComparison.Ordinal));
    }

    private static WriteResult Write(RequestSite site) =>
        site.Await(site.Store!.SetAsync(s_key, new ReadOnlySequence<byte>([1, 2]), new SessionTtl(60), CancellationToken.None).AsTask()).Result;

    private static WriteResult Delete(RequestSite site) => site.Await(site.Store!.DeleteAsync(s_key, CancellationToken.None).AsTask()).Result;

    private static void AssertNobodyIsBlamed(RequestSite site)
    {
        Assert.Empty(site.Cluster.Core.Telemetry.Contradictions);
        Assert.All(site.Local, node => Assert.Equal(CoordinatorState.Up, site.Of(node).State));
    }
}
