namespace Holdfast.Simulation.Tests.Client;

/// <summary>The clock of a process that can be paused. The process sees a pause as a jump of its clock, during which no timer ran.</summary>
internal sealed class JumpingTime(TimeProvider time) : TimeProvider
{
    private long _jumped;

    public override long TimestampFrequency => time.TimestampFrequency;

    /// <summary>How far the wall clock is ahead of the lab's.</summary>
    public TimeSpan WallClockError { get; set; }

    public void Jump(int seconds) => _jumped += seconds * TimestampFrequency;

    public override long GetTimestamp() => time.GetTimestamp() + _jumped;

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow() + WallClockError;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime, period);
}
