namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>One measurement of a coordinator's clock.</summary>
/// <remarks>
/// An offset of 10 ms beyond the uncertainty gets a warning. An instance that is 50 ms behind loses nearly every write that
/// directly follows one through another instance. Instances compare only with the nodes, so two can be 20 ms apart without a
/// warning.
/// </remarks>
/// <param name="Offset">How far it is ahead of ours.</param>
/// <param name="Uncertainty">The true offset differs by at most this.</param>
/// <param name="At">When it was measured.</param>
internal sealed record ClockReading(TimeSpan Offset, TimeSpan Uncertainty, TimeSpan At)
{
    /// <summary>Cassandra's <c>now()</c> has whole milliseconds.</summary>
    private static readonly TimeSpan s_resolution = TimeSpan.FromMilliseconds(1);

    private static readonly TimeSpan s_keptFor = TimeSpan.FromMinutes(1);

    /// <summary>The coordinator read its clock at some moment of the round trip.</summary>
    public static ClockReading Of(DateTimeOffset sent, TimeSpan roundTrip, DateTimeOffset answer, TimeSpan now) =>
        new(answer - sent - (roundTrip / 2), (roundTrip / 2) + s_resolution, now);

    /// <summary>
    /// Keeps a recent reading that is more exact and agrees with this one, so that a slow response hides no offset.
    /// </summary>
    public ClockReading OrBetter(ClockReading? earlier)
    {
        if (earlier is null || At - earlier.At >= s_keptFor || earlier.Uncertainty >= Uncertainty)
        {
            return this;
        }

        return (earlier.Offset - Offset).Duration() <= Uncertainty - earlier.Uncertainty ? earlier : this;
    }
}
