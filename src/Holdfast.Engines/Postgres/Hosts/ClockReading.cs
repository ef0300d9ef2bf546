namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>A wall clock as this instance has measured it.</summary>
/// <param name="Name">Whose clock it is.</param>
/// <param name="OffsetMs">Its time at the zero of the steady clock.</param>
/// <param name="ErrorMs">How far the measurement can be off.</param>
/// <param name="IsLocal">True for a host on this instance's machine.</param>
internal sealed record ClockReading(string Name, double OffsetMs, long ErrorMs = 0, bool IsLocal = false)
{
    /// <summary>The name of the instance's own clock.</summary>
    public const string OwnName = "instance";

    /// <summary>Synchronized clocks are far closer together than this.</summary>
    public const long ToleranceMs = TimeSpan.MillisecondsPerSecond;

    public bool AgreesWith(ClockReading other) => Math.Abs(OffsetMs - other.OffsetMs) <= ToleranceMs + ErrorMs + other.ErrorMs;
}
