using Holdfast.Health;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Records;

namespace Holdfast.Proxy.Instances;

/// <summary>The evidence about one instance, and the rule that turns it into a state. It does no I/O.</summary>
/// <remarks>A failure counts against the instance only if another one could serve.</remarks>
public sealed class InstanceHealth
{
    /// <summary>A quarter of a second, and the tick by which the time of a probe is uncertain.</summary>
    private static readonly TimeSpan s_overdue = TimeSpan.FromMilliseconds(300);

    /// <summary>An instance that stops can fail a handshake. One that keeps failing them has started again.</summary>
    private static readonly TimeSpan s_lastHandshakes = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_strikeMemory = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_firstEjection = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestEjection = TimeSpan.FromSeconds(32);
    private const int MaxStrikes = 3;

    private readonly Queue<TimeSpan> _strikes = [];
    private readonly UsualLatency _roundTrip = new();
    private TimeSpan? _askedAt;
    private TimeSpan? _failingSince;
    private TimeSpan? _returnsAt;
    private TimeSpan _ejection;
    private TimeSpan? _handshakesFailSince;

    /// <summary>The last answer; null before the first.</summary>
    public InstanceReport? Report { get; private set; }

    /// <summary>The storage in <see cref="Report"/>; null if that names none.</summary>
    public StorageIdentity? Storage { get; private set; }

    /// <summary>Why the last probe has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether the last probe has found a server that is no instance of Holdfast, or one that is too old.</summary>
    public bool IsOtherServer { get; private set; }

    /// <summary>Whether the process of the last report has begun an orderly stop.</summary>
    public bool HasSaidGoodbye { get; private set; }

    /// <summary>How long a probe usually takes.</summary>
    public TimeSpan RoundTrip => _roundTrip.Value;

    /// <summary>How long a client's read usually takes: the way to the instance, and from there to the storage.</summary>
    public TimeSpan ReadLatency => _roundTrip.Value + TimeSpan.FromMilliseconds(Report?.ReadMs ?? 0);

    /// <summary>When the last probe was sent that found it able to read; null if none has.</summary>
    public TimeSpan? ProvenAt { get; private set; }

    /// <summary>Only <see cref="StorageChoice"/> and <see cref="LoginChoice"/> change it.</summary>
    public Membership Membership { get; } = new();

    public int Ejections { get; private set; }

    public void NoteAsked(TimeSpan now) => _askedAt ??= now;

    public void NoteAnswer(InstanceReport report, TimeSpan roundTrip, TimeSpan now)
    {
        if (report.Process != Report?.Process)
        {
            (_returnsAt, _failingSince) = (null, null);
            _strikes.Clear();
        }

        ProvenAt = report.CanRead ? _askedAt ?? now : ProvenAt;
        (Report, Problem, _askedAt) = (report, null, null);
        Storage = report.Storage is null ? null : StorageIdentity.Parse(report.Storage);
        (HasSaidGoodbye, IsOtherServer, _handshakesFailSince) = (false, false, null);
        _roundTrip.Add(roundTrip);
    }

    public void NoteFailure(ProbeFailure kind, string problem, TimeSpan now)
    {
        (Problem, _askedAt, IsOtherServer) = (problem, null, kind == ProbeFailure.OtherServer);
        HasSaidGoodbye |= kind == ProbeFailure.Goodbye;
        _handshakesFailSince = kind == ProbeFailure.Handshake ? _handshakesFailSince ?? now : null;
    }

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

    /// <param name="others">The other instances that serve, and are well.</param>
    public InstanceState Judge(TimeSpan now, IReadOnlyList<InstanceHealth> others)
    {
        if (Problem is not null || Report is null)
        {
            var listensAgain = now - _handshakesFailSince >= s_lastHandshakes;
            return IsOtherServer ? InstanceState.Refused
                : HasSaidGoodbye && !listensAgain ? InstanceState.Stopped
                : InstanceState.Down;
        }

        if (
            Membership
            is { Verdict: StorageMatch.OtherStorage or StorageMatch.Copy }
                or { Login: LoginVerdict.TooOpen or LoginVerdict.Exposed }
        )
        {
            return InstanceState.Refused;
        }

        if (Membership is { Verdict: StorageMatch.Pending } or { Login: LoginVerdict.Pending })
        {
            return InstanceState.Unconfirmed;
        }

        var isFailing = others.Any(other => !IsWell(now) || IsFarSlowerThan(other));
        _failingSince = isFailing ? _failingSince ?? now : null;
        var isStruckOut = _strikes.Count == MaxStrikes && now - _strikes.Peek() <= s_strikeMemory;
        if (others.Any(other => isStruckOut || UsualLatency.IsHang(other.ProvenAt - _failingSince, other.ReadLatency, s_overdue)))
        {
            Eject(now);
        }

        return IsSilent(now) ? InstanceState.Silent
            : !Report.CanRead ? InstanceState.NoStorage
            : now < _returnsAt ? InstanceState.Ejected
            : Report.IsLeaving ? InstanceState.Leaving
            : InstanceState.Serving;
    }

    private bool IsFarSlowerThan(InstanceHealth other) => UsualLatency.IsHang(ReadLatency, other.ReadLatency, s_overdue);

    private bool IsSilent(TimeSpan now) => UsualLatency.IsHang(now - _askedAt, _roundTrip.Value, s_overdue);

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

/// <summary>Why a probe has got no report.</summary>
public enum ProbeFailure
{
    /// <summary>The instance has closed the probe's link in order.</summary>
    Goodbye,

    /// <summary>Nothing accepts connections at the address, or the link has broken.</summary>
    Unreachable,

    /// <summary>A server accepts connections, but the handshake fails.</summary>
    Handshake,

    /// <summary>The server is no instance of Holdfast, or one that is too old.</summary>
    OtherServer,
}
