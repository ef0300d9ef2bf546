using Holdfast.Protocols.Resp.Connections.Receiving;
using Holdfast.Storage.Systems;
using Xunit;

namespace Holdfast.Tests.Resp.Connections.Receiving;

public sealed class BusyPollingTests
{
    private static readonly TimeSpan s_short = TimeSpan.FromMicroseconds(30);
    private static readonly TimeSpan s_long = TimeSpan.FromMilliseconds(1);
    private static readonly SocketInput s_one = new(Id: 1, HasBoundary: false);
    private static readonly SocketInput s_other = new(Id: 2, HasBoundary: false);

    [Fact]
    public void A_client_that_sends_command_after_command_is_awaited_for_a_short_time()
    {
        var polling = After(commands: 100);

        Assert.True(polling.ShouldPoll(s_short));
        Assert.False(polling.ShouldPoll(s_long));
    }

    [Fact]
    public void The_commands_of_one_page_cause_no_polling() => Assert.False(After(commands: 10).ShouldPoll(TimeSpan.Zero));

    [Fact]
    public void The_only_processor_is_left_to_the_client() =>
        Assert.False(After(commands: 100, processors: 1).ShouldPoll(TimeSpan.Zero));

    [Fact]
    public void A_pause_or_another_client_or_a_reply_from_the_storage_ends_the_polling()
    {
        (SocketInput[] Inputs, TimeSpan Waited)[] endings =
        [
            ([s_one], s_long),
            ([s_other], s_short),
            ([s_one, s_other], s_short),
            ([], s_short),
        ];

        Assert.All(endings, ending =>
        {
            var polling = After(commands: 100);
            polling.Note(ending.Inputs, ending.Waited);
            Assert.False(polling.ShouldPoll(TimeSpan.Zero));
        });
    }

    private static BusyPolling After(int commands, int processors = 2)
    {
        BusyPolling polling = new(processors);
        for (var command = 0; command < commands; command++)
        {
            polling.Note([s_one], s_short);
        }

        return polling;
    }
}
