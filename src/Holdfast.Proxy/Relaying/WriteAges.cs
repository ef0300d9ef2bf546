using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>Makes the <see cref="AgeHeader"/> for each attempt of one client's writes. It does no I/O.</summary>
/// <remarks>
/// An age is never too great, or a logout could drop the login that follows it. So it comes from the proxy's clock alone. A wrong estimate of
/// the instance's clock changes only the deadline.
/// </remarks>
internal sealed class WriteAges
{
    /// <summary>Two clocks may differ in speed by a thousandth.</summary>
    private const double SlowestClock = 0.999;

    /// <summary>The time that commands may spend in transit, beside two usual round trips.</summary>
    private static readonly TimeSpan s_transit = TimeSpan.FromMilliseconds(10);

    private int _missedDeadlines;
    private (TimeSpan SentAt, TimeSpan Age, TimeSpan MaxTransit) _last;

    /// <summary>The latest arrival that an instance can have given to a delete of this client; null before the first.</summary>
    private TimeSpan? _deletedAt;

    /// <param name="waited">Since the first command has arrived.</param>
    /// <param name="instance">The estimate of its clock, and its usual round trip.</param>
    public AgeHeader Next(int commands, TimeSpan waited, (TimeSpan Uptime, TimeSpan RoundTrip) instance, TimeSpan now)
    {
        var age = waited * SlowestClock;
        if (now - _deletedAt is { } sinceDelete && sinceDelete < age)
        {
            age = sinceDelete;
        }

        var maxTransit = (s_transit + (2 * instance.RoundTrip)) * Math.Pow(2, _missedDeadlines);
        _last = (now, age, maxTransit);
        return new(commands, age, instance.Uptime + maxTransit);
    }

    /// <summary>The age of any command of the last attempt.</summary>
    public TimeSpan AgeOf(TimeSpan arrivedAt) =>
        new(Math.Min(((_last.SentAt - arrivedAt) * SlowestClock).Ticks, _last.Age.Ticks));

    /// <summary>Doubles the time for the next attempt, so that it gets through to a busy instance, and after a pause of the proxy's clock.</summary>
    public void NoteMissedDeadline() => _missedDeadlines++;

    /// <summary>Keeps the client's later writes from looking older than a delete that may have run in the last attempt.</summary>
    public void NoteDelete(TimeSpan arrivedAt, TimeSpan now)
    {
        var transit = now - _last.SentAt < _last.MaxTransit ? now - _last.SentAt : _last.MaxTransit;
        _deletedAt = _last.SentAt + transit - AgeOf(arrivedAt);
    }

    /// <summary>Call this when the link has answered, or is lost.</summary>
    public void EndAttempt() => _missedDeadlines = 0;
}
