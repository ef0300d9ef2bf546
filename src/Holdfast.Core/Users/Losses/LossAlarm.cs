using Holdfast.Users.Sampling;

namespace Holdfast.Users.Losses;

/// <summary>Holds the alarm long enough for a pager, and keeps it for the operator who is woken. One thread may update it.</summary>
internal sealed class LossAlarm(ILogger logger)
{
    private const long HoldMs = 5 * TimeSpan.MillisecondsPerMinute;
    private const long ShownMs = TimeSpan.MillisecondsPerHour;

    private volatile UserLoss? _current;
    private long _mostLost;
    private long _lastLossMs;

    public UserLoss? Current => _current;

    /// <param name="found">What the rule finds now.</param>
    public void Update(MassLoss? found, long nowMs)
    {
        if (found is not null)
        {
            Raise(found, nowMs);
        }
        else if (_current is { IsActive: true } && Math.Abs(nowMs - _lastLossMs) > HoldMs)
        {
            _current = _current with { IsActive = false };
            logger.UsersNoLongerLost();
        }
        else if (nowMs - _lastLossMs > ShownMs)
        {
            _current = null;
        }
    }

    private void Raise(MassLoss found, long nowMs)
    {
        var cause = found.Example.Cause.Label();
        if (_current is not { IsActive: true } || (_current.Cause != cause && found.Example.AtMs > _lastLossMs))
        {
            _current = new(cause, found.Describe(nowMs), Wording.DateOf(nowMs), IsActive: true);
            (_mostLost, _lastLossMs) = (found.Lost, nowMs);
            logger.UsersLost(_current.Summary);
        }
        else if (_current.Cause == cause && found.Lost >= _mostLost)
        {
            (_current, _mostLost) = (_current with { Summary = found.Describe(nowMs) }, found.Lost);
        }

        _lastLossMs = Math.Max(_lastLossMs, found.Example.AtMs);
    }
}
