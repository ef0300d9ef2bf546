using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Instances;

/// <summary>The evidence about one instance, and the rule that turns it into a state. It does no I/O.</summary>
/// <remarks>A failure counts against the instance only if another one could serve.</remarks>
internal sealed class InstanceHealth
{
    /// <summary>A quarter of a second, and the tick by which the time of a probe is uncertain.</summary>
    private static readonly TimeSpan s_overdue = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan s_strikeMemory = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_firstEjection = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestEjection = TimeSpan.FromSeconds(32);
    private const int MaxStrikes = 3;

    private readonly Queue<TimeSpan> _strikes = [];
    private TimeSpan? _askedAt;
    private TimeSpan? _failingSince;
    private TimeSpan? _returnsAt;
    private TimeSpan _ejection;
    private bool _hasStopped;

    /// <summary>The last answer; null before the first.</summary>
    public InstanceReport? Report { get; private set; }

    /// <summary>Why the last probe has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    /// <summary>When the last probe was sent that found it able to read; null if none has.</summary>
    public TimeSpan? ProvenAt { get; private set; }

    /// <summary>Only <see cref="StorageChoice"/> changes it.</summary>
    public Membership Membership { get; } = new();

    public int Ejections { get; private set; }

    public void NoteAsked(TimeSpan now) => _askedAt ??= now;

    public void NoteAnswer(InstanceReport report, TimeSpan now)
    {
        if (report.Process != Report?.Process)
        {
            (_returnsAt, _failingSince) = (null, null);
            _strikes.Clear();
        }

        ProvenAt = report.CanRead ? _askedAt ?? now : ProvenAt;
        (Report, Problem, _askedAt, _hasStopped) = (report, null, null, false);
    }

    /// <param name="isOrderly">Whether the instance has said goodbye.</param>
    public void NoteFailure(string problem, bool isOrderly) =>
        (Problem, _askedAt, _hasStopped) = (problem, null, _hasStopped || isOrderly);

    /// <summary>Notes that another instance has served a command on which this one has failed or hung.</summary>
    public void NoteStrike(TimeSpan now)
    {
        _strikes.Enqueue(now);
        while (_strikes.Count > MaxStrikes)
        {
            _strikes.Dequeue();
        }
    }

    /// <summary>Whether it has answered its last probe in time, and can read.</summary>
    public bool IsWell(TimeSpan now) => Problem is null && Report is { CanRead: true } && !IsSilent(now);

    /// <param name="otherProvenAt">The latest <see cref="ProvenAt"/> of the other serving instances; null if none serves.</param>
    public InstanceState Judge(TimeSpan now, TimeSpan? otherProvenAt)
    {
        if (Problem is not null || Report is null)
        {
            return _hasStopped ? InstanceState.Stopped : InstanceState.Down;
        }

        if (Membership.Verdict is not (Verdict.Shares or Verdict.Unchecked))
        {
            return Membership.Verdict == Verdict.Pending ? InstanceState.Unconfirmed : InstanceState.Refused;
        }

        _failingSince = IsWell(now) ? null : _failingSince ?? now;
        var isStruckOut = _strikes.Count == MaxStrikes && now - _strikes.Peek() <= s_strikeMemory;
        if (otherProvenAt >= _failingSince + s_overdue || (isStruckOut && otherProvenAt is not null))
        {
            Eject(now);
        }

        return IsSilent(now) ? InstanceState.Silent
            : !Report.CanRead ? InstanceState.NoStorage
            : now < _returnsAt ? InstanceState.Ejected
            : Report.IsLeaving ? InstanceState.Leaving
            : InstanceState.Serving;
    }

    private bool IsSilent(TimeSpan now) => now - _askedAt >= s_overdue;

    /// <summary>Probes only read. So an instance that fails only commands returns, and stays out twice as long if it fails again soon.</summary>
    private void Eject(TimeSpan now)
    {
        if (!(now < _returnsAt))
        {
            var isRelapse = now - _returnsAt < 2 * s_longestEjection;
            _ejection = isRelapse ? TimeSpan.FromTicks(Math.Min(2 * _ejection.Ticks, s_longestEjection.Ticks)) : s_firstEjection;
            Ejections++;
        }

        _returnsAt = now + _ejection;
        _strikes.Clear();
    }
}
