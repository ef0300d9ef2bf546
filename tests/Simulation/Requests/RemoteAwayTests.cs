using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Simulation.Tests.Health;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Users log out while the connection to the other data centre is cut.</summary>
public sealed class RemoteAwayTests
{
    private static readonly SessionKey s_deleted = new("deleted"u8.ToArray());
    private static readonly SessionKey s_renewed = new("deleted, and written again"u8.ToArray());

    [Fact]
    public void A_delete_succeeds_in_the_local_data_centre_and_hints_bring_it_to_the_other_one()
    {
        using WatchedSite site = new(6);
        CassandraSessionStore local = site.Stores[0];
        CassandraSessionStore remote = site.Start(1, "codfw");
        Set(site, local, s_deleted);
        Set(site, local, s_renewed);
        site.Run(TimeSpan.FromSeconds(10)); // both data centres have the sessions
        site.Lab.Fault("cut-dc", "codfw");

        Assert.Equal(WriteResult.Ok, site.Await(local.DeleteAsync(s_deleted, CancellationToken.None)));
        Assert.Equal(WriteResult.Ok, site.Await(local.DeleteAsync(s_renewed, CancellationToken.None)));
        Set(site, local, s_renewed);

        Assert.Equal(2, local.DeletesLocalOnly);
        Assert.Single(site.Log, line => line.Contains("Deletes reach only the local data centre", StringComparison.Ordinal));
        Assert.Equal((StoreStatus.NotFound, StoreStatus.Ok), (Get(site, local, s_deleted), Get(site, remote, s_deleted)));

        site.Lab.Faults.HealAll();
        site.Run(TimeSpan.FromMinutes(1));

        Assert.Equal((StoreStatus.NotFound, StoreStatus.Ok), (Get(site, remote, s_deleted), Get(site, remote, s_renewed)));
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(70, 2)]
    public void The_warning_is_repeated_only_after_a_minute_without_a_failure(int healthySeconds, int warnings)
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        for (int round = 0; round < 2; round++)
        {
            site.Lab.Fault("cut-dc", "codfw", "for=2s");
            site.Await(site.Store!.DeleteAsync(s_deleted, CancellationToken.None).AsTask());
            site.Run(healthySeconds);
            site.Await(site.Store!.DeleteAsync(s_deleted, CancellationToken.None).AsTask());
        }

        Assert.Equal(2, site.Store!.DeletesLocalOnly);
        Assert.Equal(warnings, site.Log.Count(line => line.Contains("Deletes reach only the local data centre", StringComparison.Ordinal)));
    }

    [Fact]
    public void With_one_data_centre_a_repeated_delete_is_not_reported_as_local_only()
    {
        using RequestSite site = new(store: new CassandraStoreOptions(), hasRemote: false);
        site.Transport.Script = asked => asked.Level == ConsistencyLevel.EachQuorum ? Reply.Silence : null;

        Assert.Equal(WriteResult.Ok, site.Await(site.Store!.DeleteAsync(s_deleted, CancellationToken.None).AsTask()).Result);

        Assert.Equal(0, site.Store!.DeletesLocalOnly);
        Assert.DoesNotContain(site.Log, line => line.Contains("only the local data centre", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_the_fallback_a_delete_fails_as_in_Kask()
    {
        using RequestSite site = new(store: new CassandraStoreOptions { DeleteFallback = false });
        site.Lab.Fault("cut-dc", "codfw");

        Assert.Equal(StoreStatus.Unavailable, site.Await(site.Store!.DeleteAsync(s_deleted, CancellationToken.None).AsTask()).Result.Status);
        Assert.Equal(0, site.Store!.DeletesLocalOnly);
    }

    private static void Set(WatchedSite site, CassandraSessionStore store, SessionKey key) =>
        Assert.Equal(WriteResult.Ok, site.Await(store.SetAsync(key, new([1]), new SessionTtl(3_600), CancellationToken.None)));

    private static StoreStatus Get(WatchedSite site, CassandraSessionStore store, SessionKey key)
    {
        ReadResult result = site.Await(store.GetAsync(key, CancellationToken.None));
        result.Value?.Dispose();
        return result.Status;
    }
}
