using System.Net;
using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Topology;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>Makes the connection of one coordinator, and decides when to try again.</summary>
/// <remarks>
/// A slow host and a dead one look the same at first. A slow host needs an attempt that lasts, and a host that has just recovered answers
/// a new attempt sooner than an old one. So an attempt always gets its full time, and while requests wait, short spare attempts run beside
/// it. The first one that gets an answer closes the other, before the password is sent: checking it costs the host much processor time.
/// </remarks>
internal sealed class Connector(CqlClusterOptions options)
{
    // Requests for an unavailable range wait for at least 0.5 s. In this time, each coordinator is tried once. A host without power does not
    // refuse a connection, so these limits are short.
    private static readonly TimeSpan s_openInNeed = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_openInNeedTls = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_silenceInNeed = TimeSpan.FromMilliseconds(250);

    /// <summary>The pause while requests wait, after a login that led to no usable connection.</summary>
    private static readonly TimeSpan s_afterLoginInNeed = TimeSpan.FromSeconds(1);

    private CqlConnection? _spare;
    private TimeSpan _spareAt;
    private TimeSpan _connectInNeedAt;
    private int _silentAttempts;
    private IPEndPoint? _detour;
    private bool _takesDetour;
    private bool _needsNoDetour;

    /// <summary>The connection, while there is one or one is being made.</summary>
    public CqlConnection? Connection { get; private set; }

    /// <summary>When the next attempt is due while no request waits.</summary>
    public TimeSpan ConnectAt { get; set; }

    /// <summary>True until the first connection is ready, or an attempt shows that the host is not just slow.</summary>
    public bool IsStarting { get; private set; } = true;

    /// <summary>When the first connection became ready; null before that.</summary>
    public TimeSpan? FirstReady { get; private set; }

    /// <summary>True while the host accepts connections, but none is ready yet.</summary>
    public bool IsConnecting =>
        _silentAttempts > 0 || Connection is { IsOpen: true, IsReady: false } || _spare is { IsOpen: true };

    /// <summary>True if there is no connection, and the next attempt is due.</summary>
    public bool IsDue(bool need, TimeSpan now) => Connection is null && (now >= ConnectAt || (need && now >= _connectInNeedAt));

    /// <summary>The address for the next attempt: that of the host, or in turn with it the detour.</summary>
    public IPEndPoint AddressOf(HostInfo host) => (_takesDetour ? _detour : null) ?? host.EndPoint;

    /// <summary>A contact point has led to this host. It is used if the host's own address never answers, as behind a forwarded port.</summary>
    public void OfferDetour(IPEndPoint contactPoint) => _detour = _needsNoDetour ? null : contactPoint;

    /// <summary>The host's own address answers, or the contact point also leads to other hosts.</summary>
    public void DropDetour() => (_detour, _needsNoDetour) = (null, true);

    public void Begin(CqlConnection attempt) => Connection = attempt;

    /// <summary>True if the attempts have no answer yet, and a new one may get it sooner. The first attempt at a host is left alone.</summary>
    public bool IsSpareDue(TimeSpan now)
    {
        if (IsStarting || now < _spareAt || Connection is not { IsClosed: false, Handshake.IsAnswered: false })
        {
            return false;
        }

        CqlConnection newest = _spare ?? Connection;
        return now - newest.LastHeard >= PatienceInNeed(newest);
    }

    /// <summary>Replaces the spare attempt.</summary>
    public void BeginSpare(CqlConnection attempt)
    {
        _silentAttempts = (_spare ?? Connection) is { IsOpen: true } ? _silentAttempts + 1 : 0;
        CloseSpare();
        _spare = attempt;
    }

    /// <summary>The host has answered an attempt for the first time.</summary>
    public void Answered(CqlConnection connection)
    {
        if (connection == _spare && Connection is { IsClosed: false })
        {
            (Connection, _spare) = (_spare, Connection);
        }

        CloseSpare();
    }

    public void Ready(TimeSpan now)
    {
        _silentAttempts = 0;
        IsStarting = false;
        FirstReady ??= now;
    }

    /// <summary>A connection or an attempt has ended. Returns false for a spare attempt, whose end says nothing about the host.</summary>
    public bool Closed(CqlConnection connection, TimeSpan now)
    {
        if (connection == _spare)
        {
            _spare = null;
            _spareAt = now + options.Health.ReconnectInNeed;
        }

        if (connection != Connection)
        {
            return false;
        }

        Connection = null;
        CloseSpare();
        ConnectionHandshake handshake = connection.Handshake;
        _takesDetour ^= !handshake.IsAnswered;
        _silentAttempts = connection.IsOpen ? _silentAttempts : 0;
        IsStarting &= handshake.VersionRefused || handshake is { IsAnswered: true, IsTimedOut: true };
        _connectInNeedAt =
            now + (handshake is { HasSentPassword: true, IsDone: false } ? s_afterLoginInNeed : options.Health.ReconnectInNeed);
        return true;
    }

    /// <summary>A host that accepts connections may be slow, so the limit doubles twice and then starts again.</summary>
    private TimeSpan PatienceInNeed(CqlConnection attempt)
    {
        if (attempt.IsOpen)
        {
            return s_silenceInNeed * (1 << (_silentAttempts % 3));
        }

        return options.Tls is null ? s_openInNeed : s_openInNeedTls;
    }

    private void CloseSpare()
    {
        _spare?.Close("another attempt is used");
        _spare = null;
    }
}
