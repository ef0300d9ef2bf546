using Xunit;

namespace Holdfast.Acceptance;

/// <summary>The port of a test's server stays reserved before the server listens, and during a restart.</summary>
public sealed class PortsTests
{
    [Fact]
    public void A_port_is_given_once_is_locked_against_other_tests_and_is_never_chosen_by_the_kernel()
    {
        (int first, int last) = Ports.ReadEphemeralRange();

        int[] ports = [.. Enumerable.Range(0, 8).AsParallel().Select(_ => Ports.Free())];

        Assert.Distinct(ports);
        Assert.All(ports, port => Assert.NotInRange(port, first, last));
        Assert.All(ports, port => Assert.False(Ports.TryLock(port)));
    }
}
