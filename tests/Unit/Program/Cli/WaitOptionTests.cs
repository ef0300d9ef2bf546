using Holdfast.Cli;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class WaitOptionTests
{
    private static readonly TimeSpan s_wait = TimeSpan.FromDays(1);

    private readonly List<string> _reported = [];

    [Fact]
    public async Task A_refusal_ends_the_wait_at_once()
    {
        using var limit = Eventually.CancelAtLimit();
        await Assert.ThrowsAsync<AdminRequestException>(() => WaitOption.AskAsync<string>(
            s_wait, () => throw new AdminRequestException("no permission"), _ => null, _reported.Add, limit.Token));

        Assert.Empty(_reported);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_new_reason_to_wait_is_reported_once()
    {
        using var limit = Eventually.CancelAtLimit();
        Queue<Func<string>> answers = new([() => throw new AdminRequestException("starting") { MayPass = true }, () => "sick", () => "sick", () => "well"]);

        Assert.Equal("well", await WaitOption.AskAsync(
            s_wait, () => Task.FromResult(answers.Dequeue()()), answer => answer == "well" ? null : answer, _reported.Add, limit.Token));
        Assert.Equal(["starting", "sick"], _reported);
    }

    [Fact]
    public async Task Without_time_the_first_answer_is_the_last()
    {
        Assert.Equal("sick", await WaitOption.AskAsync(TimeSpan.Zero, () => Task.FromResult("sick"), answer => answer, _reported.Add, CancellationToken.None));
        Assert.Empty(_reported);
    }
}
