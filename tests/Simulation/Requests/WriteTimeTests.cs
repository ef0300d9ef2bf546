using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Other instances write the same sessions with clocks of their own. Each later write or delete must still win.</summary>
public sealed class WriteTimeTests
{
    private static readonly SessionKey s_key = new(Encoding.ASCII.GetBytes("session"));

    [Theory]
    [InlineData(5)]
    [InlineData(60)]
    public void A_delete_removes_a_value_from_a_clock_that_is_ahead(int secondsAhead)
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        long written = WriteAhead(site, secondsAhead);

        Assert.Equal(StoreStatus.Ok, site.Await(site.Store!.DeleteAsync(s_key, CancellationToken.None).AsTask()).Result.Status);
        WriteAhead(site, written + 900); // a renewal that read the value before the delete

        Assert.Equal(StoreStatus.NotFound, site.Await(site.Store!.GetAsync(s_key, CancellationToken.None).AsTask()).Result.Status);
    }

    [Fact]
    public void A_renewal_is_a_microsecond_later_than_the_value_and_loses_to_a_write_after_a_read()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        long written = WriteAhead(site, secondsAhead: 5);

        Assert.Equal(StoreStatus.Ok, Touch(site));
        Assert.Equal(written + 1, WriteTime(site));
        Assert.Equal(StoreStatus.Ok, Touch(site)); // changes nothing
        Assert.Equal(written + 1, WriteTime(site));

        site.Await(site.Store!.SetAsync(s_key, new([2]), new SessionTtl(60), CancellationToken.None).AsTask());
        Assert.InRange(WriteTime(site), written + 1_000, long.MaxValue);
    }

    [Theory]
    [InlineData("read")]
    [InlineData("renew")]
    [InlineData("delete")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Requests_right_after_writes_do_not_push_timestamps_ahead_of_the_clock(string request)
    {
        using RequestSite site = new(store: new CassandraStoreOptions { DeleteConsistency = ConsistencyLevel.LocalQuorum });
        site.Lab.Clients.Latency = new(TimeSpan.Zero, TimeSpan.Zero);
        List<Task<WriteResult>> writes = [];
        for (int i = 0; i < 1_000; i++)
        {
            writes.Add(site.Store!.SetAsync(s_key, new([2]), new SessionTtl(60), CancellationToken.None).AsTask());
            _ = request switch
            {
                "read" => (Task)site.Store!.GetAsync(s_key, CancellationToken.None).AsTask(),
                "renew" => site.Store!.TouchAsync(s_key, new SessionTtl(1_000), CancellationToken.None).AsTask(),
                _ => site.Store!.DeleteAsync(s_key, CancellationToken.None).AsTask(),
            };
            site.Run(0.000_2);
        }

        long clock = (site.ClientTime.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        Assert.InRange(site.Cluster.NextTimestamp() - clock, 0, 10);
        Assert.All(writes, write => Assert.Equal(StoreStatus.Ok, site.Await(write).Result.Status));
    }

    [Fact]
    public void A_delete_of_a_value_from_a_clock_that_is_ahead_does_not_hide_the_next_write()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        WriteAhead(site, secondsAhead: 5);

        site.Await(site.Store!.DeleteAsync(s_key, CancellationToken.None).AsTask());
        site.Await(site.Store!.SetAsync(s_key, new([2]), new SessionTtl(60), CancellationToken.None).AsTask());

        Assert.Equal(StoreStatus.Ok, site.Await(site.Store!.GetAsync(s_key, CancellationToken.None).AsTask()).Result.Status);
    }

    private static StoreStatus Touch(RequestSite site) =>
        site.Await(site.Store!.TouchAsync(s_key, new SessionTtl(1_000), CancellationToken.None).AsTask()).Result.Status;

    private static long WriteAhead(RequestSite site, int secondsAhead) =>
        WriteAhead(site, site.Cluster.NextTimestamp() + (secondsAhead * 1_000_000L));

    private static long WriteAhead(RequestSite site, long timestamp)
    {
        Query(site, string.Create(
            CultureInfo.InvariantCulture, $"INSERT INTO sessions.values (key, value) VALUES ('session', 0x01) USING TTL 100 AND TIMESTAMP {timestamp}"));
        return timestamp;
    }

    private static long WriteTime(RequestSite site)
    {
        using CqlRows rows = Query(site, "SELECT WRITETIME(value) FROM sessions.values WHERE key = 'session'").Rows!;
        Assert.True(rows.Read());
        return BinaryPrimitives.ReadInt64BigEndian(rows.Column(0));
    }

    private static CqlResult Query(RequestSite site, string cql)
    {
        CqlResult result = site.Await(site.Cluster.QueryAsync(cql, ConsistencyLevel.Quorum, CancellationToken.None)).Result;
        Assert.Equal(CqlOutcome.Success, result.Outcome);
        return result;
    }
}
