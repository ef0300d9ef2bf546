using Holdfast.Proxy;
using Xunit;

namespace Holdfast.Tests.Proxy;

public sealed class ClientFailuresTests
{
    [Theory]
    [InlineData("wwww", false)]
    [InlineData("wwwwww.wwwwww.", true)]
    [InlineData("wwwwww..wwwwww", false)]
    [InlineData("wwwwwwwwwwww..", false)]
    public void Commands_keep_waiting_after_three_seconds_until_there_is_a_break(string quarterSeconds, bool keepWaiting)
    {
        ClientFailures failures = new(TimeProvider.System);

        foreach (var tick in quarterSeconds)
        {
            failures.Tick(TimeSpan.FromMilliseconds(250), isAnyWaiting: tick == 'w');
        }

        Assert.Equal(keepWaiting, failures.KeepWaiting);
    }
}
