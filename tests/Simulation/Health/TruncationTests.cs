using System.Buffers;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Xunit;

namespace Holdfast.Simulation.Tests.Health;

public sealed class TruncationTests
{
    private const string Lost = "holdfast_session_loss_confirmed";

    private static readonly SessionKey s_key = new("user"u8.ToArray());

    [Fact]
    public void It_ends_the_sessions_and_no_instance_reports_a_loss_until_there_is_one()
    {
        using WatchedSite site = new(21, instances: 2);
        MeasuredMeters[] sentinels = [site.Sentinels(0), site.Sentinels(1)];
        LogIn(site);
        site.Run(TimeSpan.FromSeconds(64));

        Assert.Equal(WriteResult.Ok, site.Await(new ValueTask<WriteResult>(site.Stores[0].TruncateAsync())));

        Assert.Equal(StoreStatus.NotFound, Read(site));
        site.Run(TimeSpan.FromSeconds(120));
        Assert.All(sentinels, meters => Assert.Equal(0, meters.Read()[Lost]));

        site.Lab.Fault("power-loss", "all", "for=10s");
        site.Run(TimeSpan.FromSeconds(120));
        Assert.All(sentinels, meters => Assert.InRange(meters.Read()[Lost], 1, 6));
    }

    [Fact]
    public void With_a_node_down_it_says_so_and_changes_nothing()
    {
        using WatchedSite site = new(22);
        LogIn(site);
        site.Lab.Fault("kill", "codfw-1");
        site.Run(TimeSpan.FromSeconds(40));

        WriteResult result = site.Await(new ValueTask<WriteResult>(site.Stores[0].TruncateAsync()));

        Assert.StartsWith("a Cassandra node is down, and no session was ended", result.Reason, StringComparison.Ordinal);
        Assert.Equal(StoreStatus.Ok, Read(site));
        Task<bool?> marked = site.Stores[0].WasTruncatedWithinAsync(TimeSpan.FromHours(1), CancellationToken.None);
        Assert.False(site.Await(new ValueTask<bool?>(marked)));
    }

    [Fact]
    public void One_that_hangs_on_a_node_is_an_error_but_no_loss()
    {
        using WatchedSite site = new(23, instances: 2);
        MeasuredMeters sentinels = site.Sentinels(1);
        site.Run(TimeSpan.FromSeconds(69));
        site.Lab.Fault("pause", "codfw-1");

        Task<WriteResult> truncating = site.Stores[0].TruncateAsync();
        site.Run(TimeSpan.FromSeconds(90));

        Assert.Contains(
            "sessions may be left",
            site.Await(new ValueTask<WriteResult>(truncating)).Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(0, sentinels.Read()[Lost]);
    }

    [Fact]
    public void After_another_error_of_Cassandra_it_does_not_claim_that_nothing_has_changed()
    {
        using WatchedSite site = new(24);
        site.Lab.Fault("failing", "all", "kind=truncate-error");

        WriteResult result = site.Await(new ValueTask<WriteResult>(site.Stores[0].TruncateAsync()));

        Assert.Matches("Truncate timed out.*sessions may be left", result.Reason);
    }

    private static void LogIn(WatchedSite site)
    {
        ValueTask<WriteResult> write = site.Stores[0]
            .SetAsync(s_key, new ReadOnlySequence<byte>([1]), new(3600), CancellationToken.None);
        Assert.Equal(WriteResult.Ok, site.Await(write));
    }

    private static StoreStatus Read(WatchedSite site)
    {
        ReadResult read = site.Await(site.Stores[^1].GetAsync(s_key, CancellationToken.None));
        read.Value?.Dispose();
        return read.Status;
    }
}
