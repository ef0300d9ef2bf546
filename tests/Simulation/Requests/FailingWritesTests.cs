using System.Buffers;
using System.Net;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Failures that hit only writes cost the cluster few attempts, and do not count as an outage of reads.</summary>
public sealed class FailingWritesTests
{
    private static readonly SessionKey s_key = new("key"u8.ToArray());

    private static readonly Dictionary<string, Reply> s_failures = new()
    {
        ["write failure"] = WriteError(0x15, "Operation failed", [0, 0, 0, 2]),
        ["write timeout"] = WriteError(0x11, "Operation timed out", []),
        ["server error"] = Reply.ServerError,
        ["overloaded"] = Reply.Overloaded,
    };

    [Fact]
    public void A_full_disk_of_ScyllaDB_is_out_of_space_after_one_attempt()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        FailWrites(site, WriteError(0x15, "Critical disk utilization: rejected write mutation", [0, 0, 0, 2]));
        TimeSpan began = site.Now;

        Assert.Equal(StoreStatus.OutOfSpace, site.Await(Write(site)).Result.Status);

        Assert.Single(site.Transport.Since(began));
        Assert.Equal("OutOfSpace: Critical disk utilization: rejected write mutation", site.Cluster.WriteProblem);
    }

    [Theory]
    [InlineData("write failure", 3)]
    [InlineData("write failure", 12)]
    [InlineData("write timeout", 3)]
    [InlineData("server error", 3)]
    [InlineData("overloaded", 3)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_write_that_all_coordinators_fail_has_few_attempts_and_reads_stay_available(string failure, int nodes)
    {
        using RequestSite site = new(nodes, store: new CassandraStoreOptions());
        FailWrites(site, s_failures[failure]);
        TimeSpan began = site.Now;

        Task<WriteResult> write = Write(site);
        site.Run(0.01);
        (bool, int) meanwhile = (site.Cluster.CanServe, site.Cluster.ReplicaSetsWithoutQuorum);

        Assert.Equal(StoreStatus.Unavailable, site.Await(write).Result.Status);
        Assert.InRange(site.Transport.Since(began).Count, 3, 11);
        Assert.Equal((true, 0), meanwhile);
    }

    [Fact]
    public void A_write_outlasts_a_short_failure()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        FailWrites(site, s_failures["write failure"]);

        Task<WriteResult> write = Write(site);
        site.Run(2);
        site.Transport.Script = _ => null;

        Assert.Equal(WriteResult.Ok, site.Await(write).Result);
    }

    [Fact]
    public void While_the_failure_lasts_each_coordinator_is_asked_once_and_the_write_fails_at_once()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        FailWrites(site, s_failures["write failure"]);
        for (int i = 0; i < 4; i++)
        {
            site.Await(Write(site));
            site.Run(0.1);
        }

        site.Run(10); // the budget has room again
        TimeSpan began = site.Now;
        (WriteResult result, TimeSpan took) = site.Await(Write(site));

        Assert.Equal((StoreStatus.Unavailable, 3), (result.Status, site.Transport.Since(began).Count));
        Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(50));
        Assert.Single(site.Log, line => line.Contains("The cluster fails writes", StringComparison.Ordinal));
    }

    [Fact]
    public void While_the_failure_lasts_a_write_waits_for_a_full_coordinator_that_it_has_not_asked()
    {
        using RequestSite site = new(
            set: options => options with { SpeculativeDelayMin = null, InFlightMax = 1 },
            store: new CassandraStoreOptions()
        );
        FailWrites(site, s_failures["write failure"]);
        for (int i = 0; i < 4; i++)
        {
            site.Await(Write(site));
            site.Run(0.1);
        }

        site.Run(10); // the budget has room again
        TimeSpan began = site.Now;
        site.Transport.Script = asked => asked.IsUsers ? Reply.Nothing.Late(200) : null;
        Task<ReadResult> read = site.Store!.GetAsync(s_key, CancellationToken.None).AsTask();
        site.Run(0.01);
        IPEndPoint full = Assert.Single(site.Transport.Since(began)).Node;
        site.Transport.Script = asked =>
            asked is { IsUsers: true, Timestamp: not null } && !asked.Node.Equals(full) ? s_failures["write failure"] : null;

        Assert.Equal(WriteResult.Ok, site.Await(Write(site)).Result);
        Assert.True(read.IsCompleted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_problem_ends_with_a_write_that_succeeds_or_after_a_time_without_writes(bool writes)
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        FailWrites(site, s_failures["write failure"]);
        site.Await(Write(site));
        site.Await(site.Store!.GetAsync(s_key, CancellationToken.None).AsTask());
        Assert.Equal("WriteFailure: Operation failed", site.Cluster.WriteProblem);

        site.Transport.Script = _ => null;
        if (writes)
        {
            site.Await(Write(site));
        }
        else
        {
            site.Run(31);
        }

        Assert.Null(site.Cluster.WriteProblem);
    }

    private static void FailWrites(RequestSite site, Reply reply) =>
        site.Transport.Script = asked => asked is { IsUsers: true, Timestamp: not null } ? reply : null;

    private static Task<WriteResult> Write(RequestSite site) =>
        site.Store!.SetAsync(s_key, new ReadOnlySequence<byte>([1, 2]), new SessionTtl(60), CancellationToken.None).AsTask();

    /// <summary>The code, the message, LOCAL_QUORUM, 0 of 2 responses, what the code has besides, and the type of the write.</summary>
    private static Reply WriteError(byte code, string message, byte[] rest) =>
        new(
            Opcode.Error,
            [0, 0, code, 0, .. Reply.Text(message), 0, 6, 0, 0, 0, 0, 0, 0, 0, 2, .. rest, .. Reply.Text("SIMPLE")]
        );
}
