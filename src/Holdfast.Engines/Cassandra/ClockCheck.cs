using static System.FormattableString;

namespace Holdfast.Engines.Cassandra;

/// <summary>How far the clock of a host is ahead of this machine's, and the largest possible error of that figure.</summary>
internal sealed record HostClock(string Address, TimeSpan Offset, TimeSpan Uncertainty);

/// <summary>Finds clocks that differ. A write is lost if it follows one from a faster clock within the offset.</summary>
internal static class ClockCheck
{
    /// <summary>The <see cref="Finding.Subject"/> if the clock of this machine is the wrong one. It stamps the writes.</summary>
    public const string ThisMachine = "this machine";

    // The alert ClockOffset has the same limit.
    private static readonly TimeSpan s_offsetLimit = TimeSpan.FromMilliseconds(10);

    public static IEnumerable<Finding> Judge(IReadOnlyList<HostClock> clocks)
    {
        List<HostClock> apart = [.. clocks.Where(clock => clock.Offset.Duration() - clock.Uncertainty >= s_offsetLimit)];
        IEnumerable<HostClock>? majority = apart
            .GroupBy(clock => clock.Offset > TimeSpan.Zero)
            .FirstOrDefault(side => side.Count() * 2 > clocks.Count);
        if (majority?.MinBy(clock => clock.Uncertainty) is { } best)
        {
            string side = best.Offset > TimeSpan.Zero ? "behind" : "ahead of";
            string text =
                $"this machine's clock is {Size(best)} {side} the coordinators'; "
                + "newer changes to sessions can be lost. Synchronize it";
            return [new Finding(Check.Clock, text, ThisMachine)];
        }

        return apart.Select(clock => new Finding(
            Check.Clock,
            $"the clocks of {clock.Address} and this machine differ by {Size(clock)}; synchronize them",
            clock.Address
        ));
    }

    private static string Size(HostClock clock) => Invariant($"{clock.Offset.Duration().TotalMilliseconds:0} ms");
}
