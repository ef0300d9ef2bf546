using Holdfast.Engines.Postgres.Standbys;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class StreamHistoryTests
{
    private readonly StreamHistory _history = new();

    [Fact]
    public void A_standby_counts_once_it_has_replayed_what_its_upstream_had_and_also_after_the_stream_has_ended()
    {
        Assert.Null(Followed(replayed: 10, stream: null));
        Assert.Null(Followed(replayed: 10, stream: (1, 30)));
        Assert.Null(Followed(replayed: 20, stream: (1, 40)));
        Assert.Equal(1, Followed(replayed: 30, stream: (1, 50)));
        Assert.Equal(1, Followed(replayed: 50, stream: null));
        Assert.Equal(2, Followed(replayed: 50, stream: (2, 90)));
    }

    [Fact]
    public void A_restart_ends_what_is_known()
    {
        Assert.Equal(1, Followed(replayed: 30, stream: (1, 30)));

        Assert.Null(_history.Complete(new(1, 30, 30) { StartedAt = DateTimeOffset.UnixEpoch }).FollowedTimeline);
        Assert.Null(_history.Complete(new(1, Received: null, 30)).FollowedTimeline);
    }

    [Fact]
    public void A_standby_on_another_timeline_of_the_same_number_never_counts()
    {
        Assert.Null(Followed(replayed: 50, stream: (2, 30)));
        Assert.Null(Followed(replayed: 50, stream: (2, 70)));
    }

    private long? Followed(long replayed, (long, long)? stream) =>
        _history.Complete(new(1, replayed, replayed) { Stream = stream }).FollowedTimeline;
}
