using Holdfast.Peers;
using Xunit;
using static Holdfast.Peers.PeerState;

namespace Holdfast.Tests.Peers;

/// <summary>An instance loses its storage at second 10. Its peers are asked twice a second.</summary>
public sealed class PoolRuleTests
{
    private readonly PoolRule _rule = new();
    private TimeSpan _now;
    private bool _mayLackOneMachine;

    [Theory]
    [InlineData(1, true, null)]
    [InlineData(1, false, PoolRule.CutOff)]
    [InlineData(2, true, PoolRule.CutOff)]
    public void It_stays_if_one_lost_machine_explains_the_silence_of_its_storage_and_its_peers(
        int peers,
        bool isOneHost,
        string? reason
    )
    {
        _mayLackOneMachine = isOneHost;
        Run(10, canRead: true, [.. Enumerable.Repeat(Serving, peers)]);

        Assert.Equal(reason, Run(120, canRead: false, [.. Enumerable.Repeat(Unreachable, peers)]));
    }

    [Theory]
    [InlineData(Serving)]
    [InlineData(NoStorage)]
    [InlineData(Unreachable)]
    internal void It_leaves_within_four_seconds_if_one_peer_serves_and_returns_with_its_first_read(PeerState third)
    {
        Run(10, canRead: true, Serving, Serving);

        Assert.Null(Run(2.5, canRead: false, Serving, third));
        Assert.Equal(PoolRule.PeerServes, Run(1.5, canRead: false, Serving, third));
        Assert.Null(Run(0.5, canRead: true, Serving, third));
    }

    [Fact]
    public void All_stay_in_an_outage_that_they_share_although_they_notice_its_start_and_its_end_one_by_one()
    {
        Run(10, canRead: true, Serving);

        Assert.Null(Run(2, canRead: false, Serving));
        Assert.Null(Run(60, canRead: false, NoStorage));
        Assert.Null(Run(3, canRead: false, Serving));
    }

    [Fact]
    public void It_leaves_if_the_storage_returns_only_for_its_peer()
    {
        Run(10, canRead: true, Serving);
        Run(15, canRead: false, NoStorage);

        Assert.Equal(PoolRule.PeerServes, Run(4, canRead: false, Serving));
    }

    [Fact]
    public void It_returns_when_the_last_peer_has_lost_the_storage_too_but_not_for_one_lost_answer()
    {
        Run(10, canRead: true, Serving);
        Run(10, canRead: false, Serving);

        Assert.NotNull(Run(0.5, canRead: false, Unreachable));
        Assert.NotNull(Run(5, canRead: false, Serving));
        Assert.Null(Run(3.5, canRead: false, NoStorage));
    }

    [Fact]
    public void It_leaves_if_it_loses_the_storage_and_all_peers_at_once_until_a_peer_says_that_all_have()
    {
        Run(10, canRead: true, Serving, Serving);

        Assert.Equal(PoolRule.CutOff, Run(4, canRead: false, Unreachable, Unreachable));
        Assert.Equal(PoolRule.CutOff, Run(600, canRead: false, Unreachable, Unreachable));
        Assert.Null(Run(0.5, canRead: false, NoStorage, Unreachable));
    }

    [Fact]
    public void It_stays_if_it_could_not_reach_its_peers_before()
    {
        Run(5, canRead: true, Serving);
        Run(5, canRead: true, Unreachable);

        Assert.Null(Run(60, canRead: false, Unreachable));
    }

    [Theory]
    [InlineData(Stopping)]
    [InlineData(NoStorage)]
    internal void It_stays_if_its_peer_falls_silent_for_a_known_reason(PeerState last)
    {
        Run(10, canRead: true, Serving);
        Run(2, canRead: false, last);

        Assert.Null(Run(60, canRead: false, Unreachable));
    }

    [Theory]
    [InlineData(Depooled)]
    [InlineData(Starting)]
    [InlineData(Stopping)]
    internal void It_stays_if_no_peer_takes_requests(PeerState peer)
    {
        Run(10, canRead: true, peer);

        Assert.Null(Run(60, canRead: false, peer));
    }

    [Fact]
    public void It_stays_while_it_serves_clients_although_its_own_read_hangs()
    {
        Run(10, canRead: true, Serving);
        for (var second = 0; second < 30; second++)
        {
            Assert.Null(Run(1, canRead: false, Serving));
            _rule.ReadSucceeded();
        }

        Assert.Equal(PoolRule.PeerServes, Run(4, canRead: false, Serving));
    }

    [Fact]
    public void An_instance_without_peers_stays()
    {
        Run(9, canRead: true, Serving);
        Run(1, canRead: true);

        Assert.Null(Run(60, canRead: false));
    }

    /// <summary>Returns the last reason to be out. It fails if the instance leaves and returns within one call.</summary>
    private string? Run(double seconds, bool canRead, params PeerState[] peers)
    {
        var changes = 0;
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; )
        {
            var before = _rule.Reason;
            _rule.ReadBegan(_now);
            if (canRead)
            {
                _rule.ReadSucceeded();
            }

            _now += TimeSpan.FromMilliseconds(500);
            _rule.PeersAnswered(peers, _now);
            _rule.Judge(_now, _mayLackOneMachine);
            changes += before == _rule.Reason ? 0 : 1;
        }

        Assert.InRange(changes, 0, 1);
        return _rule.Reason;
    }
}
