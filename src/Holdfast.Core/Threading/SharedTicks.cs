using Holdfast.Storage;

namespace Holdfast.Threading;

/// <summary>Lets the background loops of a process wake together, at each half second of its clock.</summary>
/// <remarks>
/// Waking the timer's thread and the pool costs more than the usual step of a loop. Loops that each wait for their own second drift
/// apart, and then each one pays that cost.
/// </remarks>
public static class SharedTicks
{
    private const int PerSecond = 2;

    extension(TimeProvider time)
    {
        /// <summary>Waits for the tick that is nearest to the end of the interval. That is no use for a timeout, which must be exact.</summary>
        /// <param name="interval">A multiple of half a second.</param>
        public Task DelayToTickAsync(TimeSpan interval, CancellationToken cancellationToken)
        {
            Invariant.Check(interval * PerSecond >= TimeSpan.FromSeconds(1)); // a shorter one could give a negative delay
            var period = time.TimestampFrequency / PerSecond;
            var sinceTick = time.GetTimestamp() % period;
            var sinceNearest = sinceTick < period / 2 ? sinceTick : sinceTick - period;
            return Task.Delay(interval - time.GetElapsedTime(0, sinceNearest), time, cancellationToken);
        }
    }
}
