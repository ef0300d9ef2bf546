using System.Net;
using System.Text;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>A delete goes to all data centres. If one does not answer, it goes to the local one, within the same deadline.</summary>
public sealed class DeleteTests
{
    private static readonly byte[] s_key = Encoding.ASCII.GetBytes("a session");

    [Fact]
    public void A_delete_has_one_deadline_for_everywhere_and_here()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        site.Transport.Script = asked => asked.IsUsers ? Reply.Silence : null;

        (WriteResult result, TimeSpan took) = site.Await(Delete(site));

        Assert.NotEqual(WriteResult.Ok, result);
        Assert.InRange(took, TimeSpan.FromSeconds(2.7), TimeSpan.FromSeconds(2.81));
    }

    [Fact]
    public void A_short_deadline_leaves_time_for_here()
    {
        using RequestSite site = new(store: new CassandraStoreOptions(), set: options => options with { Deadline = TimeSpan.FromMilliseconds(400) });
        site.Transport.Script = asked => asked is { IsUsers: true, Level: ConsistencyLevel.EachQuorum } ? Reply.Silence : null;

        (WriteResult result, TimeSpan took) = site.Await(Delete(site));

        Assert.Equal(WriteResult.Ok, result);
        Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(400));
    }

    [Fact]
    public void A_delete_goes_to_another_coordinator_when_the_first_one_hangs()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        IPEndPoint? hangs = null;
        site.Transport.Script = asked => asked is { IsUsers: true, Level: ConsistencyLevel.EachQuorum } && asked.Node.Equals(hangs ??= asked.Node) ? Reply.Silence : null;

        (WriteResult result, TimeSpan took) = site.Await(Delete(site));

        Assert.Equal(WriteResult.Ok, result);
        Assert.Equal(0, site.Store!.DeletesLocalOnly);
        Assert.InRange(took, TimeSpan.FromMilliseconds(250), TimeSpan.FromMilliseconds(350));
    }

    /// <summary>Between data centres everything takes its time: that is no reason for a second attempt.</summary>
    [Fact]
    public void Deletes_take_no_second_attempts_for_being_far()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        for (int i = 0; i < 400; i++)
        {
            _ = Delete(site);
            site.Run(0.025);
        }

        long speculative = site.Cluster.Core.Telemetry.SpeculativeAttempts;
        for (int i = 0; i < 400; i++)
        {
            _ = Delete(site);
            site.Run(0.025);
        }

        Assert.InRange(site.Cluster.Core.Telemetry.SpeculativeAttempts - speculative, 0, 400 * 0.06);
    }

    [Fact]
    public void A_range_that_was_unavailable_between_data_centres_is_forgotten_and_never_took_the_service_away()
    {
        using RequestSite site = new(statements: new Statements(ConsistencyLevel.EachQuorum));
        site.Transport.Script = asked => asked is { IsUsers: true, Level: ConsistencyLevel.EachQuorum } ? Reply.Unavailable : null;
        Task<CqlResult>[] deletes = [.. Enumerable.Range(0, 100).Select(site.Delete)];
        site.Run(0.5);
        Assert.True(site.Cluster.CanServe);
        site.Run(2.8);
        Assert.All(deletes, one => Assert.True(one.IsCompleted));
        Assert.NotEqual(0, site.Cluster.Core.Executor.Waiting.OpenCircuits);

        site.Transport.Script = _ => null;
        site.Run(20); // nobody deletes any more

        Assert.Equal(0, site.Cluster.Core.Executor.Waiting.OpenCircuits);
    }

    private static Task<WriteResult> Delete(RequestSite site) => site.Store!.DeleteAsync(new SessionKey(s_key), CancellationToken.None).AsTask();
}
