using Holdfast.Operations;
using Holdfast.Protocols.Scripting;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Scripting;

public sealed class ScriptMeterTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_machine_that_stood_still_neither_fails_a_script_nor_makes_it_long()
    {
        ScriptMeter meter = new(_time, () => Assert.Fail("The script counts as long."));

        CheckAfter(meter, TimeSpan.FromSeconds(20));
        CheckAfter(meter, TimeSpan.FromSeconds(20));

        Assert.Throws<OperationException>(() => CheckAfter(meter, TimeSpan.FromSeconds(20)));
    }

    [Fact]
    public void The_wait_for_a_turn_is_not_the_time_of_the_script()
    {
        var turns = 0;
        ScriptMeter meter = new(_time, () => _time.Advance(TimeSpan.FromSeconds(10 * ++turns)));

        for (var check = 0; check < 20; check++)
        {
            CheckAfter(meter, TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal(1, turns);
        Assert.Throws<OperationException>(() => CheckAfter(meter, TimeSpan.FromMilliseconds(1)));
    }

    private void CheckAfter(ScriptMeter meter, TimeSpan gap)
    {
        _time.Advance(gap);
        meter.Check();
    }
}
