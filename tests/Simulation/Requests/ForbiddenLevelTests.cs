using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>A cluster can forbid EACH_QUORUM. Logouts must work there.</summary>
public sealed class ForbiddenLevelTests
{
    private static readonly SessionKey s_key = new("key"u8.ToArray());

    [Fact]
    public void Deletes_fall_back_and_the_log_says_so_once()
    {
        using RequestSite site = Forbidding(new CassandraStoreOptions());
        TimeSpan began = site.Now;

        for (int i = 0; i < 20; i++)
        {
            Assert.Equal(WriteResult.Ok, Delete(site, site.Store!.KasksTable));
            site.Run(7);
        }

        Assert.Single(site.Log, line => line.Contains("refuses deletes at EACH_QUORUM", StringComparison.Ordinal));
        Assert.Equal(3, site.Transport.Since(began).Count(asked => asked.Level == ConsistencyLevel.EachQuorum)); // one a minute
        Assert.Equal(0, site.Store!.DeletesLocalOnly); // its alert asks for a repair, which does not help
    }

    [Fact]
    public void The_delete_of_a_canary_falls_back_too()
    {
        using RequestSite site = Forbidding(new CassandraStoreOptions());

        Assert.All(site.Store!.EntriesThroughEach(), one => Assert.Equal(WriteResult.Ok, Delete(site, one.Entries)));
        Assert.Single(site.Store.Warnings, warning =>
            warning.Text.Contains("EACH_QUORUM is forbidden", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Without_the_fallback_the_delete_fails_with_the_reason()
    {
        using RequestSite site = Forbidding(new CassandraStoreOptions { DeleteFallback = false });

        Assert.Equal(
            WriteResult.Unavailable("refused by Cassandra: EACH_QUORUM is forbidden"),
            Delete(site, site.Store!.KasksTable)
        );
    }

    private static RequestSite Forbidding(CassandraStoreOptions options)
    {
        RequestSite site = new(store: options);
        Reply invalid = new(Opcode.Error, [0, 0, 0x22, 0, .. Reply.Text("EACH_QUORUM is forbidden")]);
        site.Transport.Script = asked => asked is { IsUsers: true, Level: ConsistencyLevel.EachQuorum } ? invalid : null;
        return site;
    }

    private static WriteResult Delete(RequestSite site, IEntryStore store) =>
        site.Await(store.DeleteAsync(s_key, CancellationToken.None).AsTask()).Result;
}
