using System.Buffers;
using Holdfast.Engines;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>The store warns of what would lose sessions or undo logouts, also when it begins long after the start.</summary>
public sealed class ClusterWarningTests
{
    private const int Hour = 60 * 60;

    private static readonly SessionKey s_key = new("key"u8.ToArray());
    private static readonly CassandraStoreOptions s_short = new() { DefaultTtl = new SessionTtl(Hour) };

    [Theory]
    [InlineData(-50, 1)]
    [InlineData(15, 1)]
    [InlineData(8, 0)]
    public void A_clock_that_goes_wrong_is_logged_once_and_is_a_warning_while_it_lasts(int milliseconds, int lines)
    {
        using RequestSite site = new(store: s_short);

        site.ClientTime.WallClockError = TimeSpan.FromMilliseconds(milliseconds);
        site.Run(45);

        Assert.Equal(lines, Count(site, "this machine's clock is"));
        Assert.Equal(lines, site.Store!.Warnings.Count(warning => warning.LosesWrites));

        site.ClientTime.WallClockError = TimeSpan.Zero;
        site.Run(15);

        Assert.Empty(site.Store.Warnings);
    }

    [Theory]
    [InlineData("set")]
    [InlineData("create")]
    [InlineData("renew")]
    public void The_life_that_a_client_asks_for_is_compared_with_the_hint_window_and_the_grace(string request)
    {
        using RequestSite site = new(store: s_short with { GetConsistency = ConsistencyLevel.LocalOne });
        CassandraSessionStore store = site.Store!;
        SessionTtl month = new(30 * 24 * Hour);
        ReadOnlySequence<byte> value = new([1]);

        if (request == "renew")
        {
            site.Await(store.SetAsync(s_key, value, s_short.DefaultTtl, CancellationToken.None).AsTask());
        }

        site.Await(
            request switch
            {
                "set" => store.SetAsync(s_key, value, month, CancellationToken.None).AsTask(),
                "create" => store.SetIfAbsentAsync(s_key, value, month, CancellationToken.None).AsTask(),
                _ => store.TouchAsync(s_key, month, CancellationToken.None).AsTask(),
            }
        );
        site.Run(5);

        Assert.Equal((1, 1), (Count(site, "gc_grace_seconds"), Count(site, "max_hint_window")));
    }

    [Theory]
    [InlineData("eqiad-2", 4, 1)]
    [InlineData("codfw-2", 4, 1)]
    [InlineData("eqiad-2", 2, 0)]
    public void A_host_that_is_away_for_longer_than_the_hint_window_needs_a_repair(string host, int hours, int lines)
    {
        using RequestSite site = new(store: s_short);
        site.Lab.Fault("kill", host);
        site.Run(20);

        site.ClientTime.Jump(hours * Hour);
        site.Run(20);

        Assert.Equal(lines, Count(site, "nodetool repair --full sessions"));
    }

    [Theory]
    [InlineData(-1, "Disks: Cassandra's disk guardrail is off")]
    [InlineData(null, "Disks: Cassandra 4.0.11 has no disk guardrail")]
    public void A_cluster_that_would_not_warn_of_a_full_disk_is_a_warning_that_degrades_nothing(int? percentage, string text)
    {
        using RequestSite site = new(store: s_short, diskWarnPercentage: percentage);

        EngineWarning warning = Assert.Single(site.Store!.Warnings);

        Assert.StartsWith(text, warning.Text, StringComparison.Ordinal);
        Assert.Equal((false, 1), (warning.LosesWrites, Count(site, text)));
    }

    private static int Count(RequestSite site, string text) =>
        site.Log.Count(line => line.Contains(text, StringComparison.Ordinal));
}
