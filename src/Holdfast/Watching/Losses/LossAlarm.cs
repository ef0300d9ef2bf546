using Holdfast.Observing;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Losses;

/// <summary>Holds the alarm long enough for a pager, and keeps it for the operator who is woken. One thread may update it.</summary>
internal sealed class LossAlarm(ILogger logger)
{
    private volatile UserLoss? _current;
    private volatile UserLoss? _suspicion;
    private long _mostLost;
    private long _lastLossMs;

    public UserLoss? Current => _current;

    /// <summary>A recent loss that may be harmless, and pages nobody.</summary>
    public UserLoss? Suspicion => _suspicion;

    /// <param name="found">What the rule finds now.</param>
    public void Update(MassLoss? found, long nowMs)
    {
        if (found is { Doubt: null })
        {
            Raise(found, nowMs);
        }
        else if (found is not null && _current is not { IsActive: true })
        {
            _suspicion = new(
                Loss.LabelOf(found.Example.Cause),
                found.Describe(nowMs),
                Wording.DateOf(found.SinceMs),
                IsActive: false
            );
        }

        if (_current is { IsActive: true } && found is not { Doubt: null } && Math.Abs(nowMs - _lastLossMs) > Spans.InUseMs)
        {
            _current = _current with { IsActive = false };
            logger.UsersNoLongerLost();
        }

        _current = nowMs - _lastLossMs > TimeSpan.MillisecondsPerHour ? null : _current;
        _suspicion = nowMs - _suspicion?.Since.ToUnixTimeMilliseconds() > TimeSpan.MillisecondsPerHour ? null : _suspicion;
    }

    private void Raise(MassLoss found, long nowMs)
    {
        // The users of one event show several signs. So a new cause needs a flush, delete or expiry that comes after the last loss.
        // Any loss that pages replaces a ticket.
        var cause = Loss.LabelOf(found.Example.Cause);
        var isNews = (found.Example.Record is not null && found.SinceMs > _lastLossMs) || _current?.Cause == UserLoss.Inferred;
        if (_current is not { IsActive: true } || (_current.Cause != cause && isNews))
        {
            (_current, _suspicion) = (new(cause, found.Describe(nowMs), Wording.DateOf(nowMs), IsActive: true), null);
            (_mostLost, _lastLossMs) = (found.Lost, nowMs);
            logger.UsersLost(found.Pages ? LogLevel.Error : LogLevel.Warning, _current.Summary);
        }
        else if (_current.Cause == cause && found.Lost >= _mostLost)
        {
            (_current, _mostLost) = (_current with { Summary = found.Describe(nowMs) }, found.Lost);
        }

        _lastLossMs = Math.Max(_lastLossMs, found.Example.AtMs);
    }
}
