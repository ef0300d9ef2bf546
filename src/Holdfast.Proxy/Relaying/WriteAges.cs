using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Relaying;

/// <summary>Makes the <see cref="AgeHeader"/> for each attempt of one client's writes. It does no I/O.</summary>
/// <remarks>
/// An age is never too great, or a logout could drop the login that follows it. So it comes from the proxy's clock alone. A wrong estimate of
/// the instance's clock changes only the deadline.
/// <para>
/// The arrival is not converted to the instance's clock, which can stand still while a virtual machine pauses. The transit
/// differs between attempts, so this class also keeps a write from looking older than an earlier delete of the same connection. A
/// transaction has the age of its EXEC.
/// </para>
/// </remarks>
internal sealed class WriteAges(TimeProvider time)
{
    /// <summary>Two clocks may differ in speed by a thousandth.</summary>
    private const double SlowestClock = 0.999;

    /// <summary>The time that commands may spend in transit, beside two usual round trips.</summary>
    private static readonly TimeSpan s_transit = TimeSpan.FromMilliseconds(10);

    private int _missedDeadlines;
    private (long SentAt, TimeSpan MaxTransit) _attempt;

    /// <summary>The latest <see cref="RelayedCommand.DeletedAt"/> of the commands that have their replies.</summary>
    private long _deletedAt = long.MinValue;

    /// <summary>The last answer to a command with keys, and the time of the last one that did not come from the same link.</summary>
    private (string? Link, long At, long ElsewhereAt) _lastAnswer = (null, long.MinValue, long.MinValue);

    /// <summary>Sets <see cref="RelayedCommand.AgeFrom"/> of each command, and returns the first header.</summary>
    /// <param name="instance">The estimate of its clock, and its usual round trip.</param>
    public AgeHeader BeginAttempt(ReadOnlySpan<RelayedCommand> requests, (TimeSpan Uptime, TimeSpan RoundTrip) instance)
    {
        var deletedAt = _deletedAt;
        foreach (var request in requests)
        {
            request.AgeFrom = Math.Max(request.ArrivedAt, deletedAt);
            deletedAt = Math.Max(deletedAt, request.DeletedAt);
        }

        _attempt = (time.GetTimestamp(), (s_transit + (2 * instance.RoundTrip)) * Math.Pow(2, _missedDeadlines));
        return new(requests.Length, AgeOf(requests[0]), instance.Uptime + _attempt.MaxTransit);
    }

    public TimeSpan AgeOf(RelayedCommand request) => time.GetElapsedTime(request.AgeFrom, _attempt.SentAt) * SlowestClock;

    /// <summary>Doubles the time for the next attempt, so that it gets through to a busy instance, and after a pause of the proxy's clock.</summary>
    public void NoteMissedDeadline() => _missedDeadlines++;

    /// <summary>Notes the commands that the link has answered or lost. Even a delete that is handed back may have left its tombstone.</summary>
    public void NoteRun(ReadOnlySpan<RelayedCommand> requests)
    {
        _missedDeadlines = 0;
        foreach (var request in requests)
        {
            if (request.MayDelete)
            {
                var maxTransit = (long)(_attempt.MaxTransit.TotalSeconds * time.TimestampFrequency);
                var transit = Math.Min(time.GetTimestamp() - _attempt.SentAt, maxTransit);
                request.DeletedAt = Math.Max(request.DeletedAt, request.AgeFrom + transit);
            }
        }
    }

    /// <summary>Call this when a command leaves its burst.</summary>
    /// <param name="link">The name of the link that has answered; null for the proxy itself.</param>
    public void NoteAnswered(RelayedCommand request, string? link)
    {
        _deletedAt = Math.Max(_deletedAt, request.DeletedAt);
        if (request.MayUseKeys)
        {
            _lastAnswer = (link, time.GetTimestamp(), LastAnswerBeside(link));
        }
    }

    /// <param name="first">The first command of an attempt.</param>
    public AttemptFacts FactsOf(RelayedCommand first, string link) =>
        (first.IsInDoubt ? AttemptFacts.Repeats : AttemptFacts.None)
        | (first.Uncertainty > TimeSpan.Zero && _deletedAt == long.MinValue ? AttemptFacts.HasNoEarlierLogout : AttemptFacts.None)
        | (first.ArrivedAt < LastAnswerBeside(link) ? AttemptFacts.FollowsOtherLink : AttemptFacts.None);

    private long LastAnswerBeside(string? link) => link == _lastAnswer.Link ? _lastAnswer.ElsewhereAt : _lastAnswer.At;
}
