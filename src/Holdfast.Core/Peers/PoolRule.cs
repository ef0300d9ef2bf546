namespace Holdfast.Peers;

/// <summary>
/// Decides whether an instance that cannot read leaves the pool: only if a peer can serve in its place, or if it is cut off from
/// everything. It has no clock and no lock. docs/internals/design/failover.md has the reasons.
/// </summary>
/// <remarks>
/// A client's successful read counts, so a slow instance does not push its load onto its peers. Peers that were silent before the
/// outage do not count, so a firewall between instances takes none out. Time is counted in ticks, so a pause of the process is no
/// outage.
/// </remarks>
internal sealed class PoolRule
{
    public const string PeerServes = "it cannot read the storage, and another instance can";
    public const string CutOff = "it has lost the storage and all other instances at the same time";

    /// <summary>A read that has no answer for this long counts as failed.</summary>
    private static readonly TimeSpan s_readTimeout = TimeSpan.FromSeconds(1);

    /// <summary>By then, the peers have noticed an outage that all instances share.</summary>
    private static readonly TimeSpan s_leaveAfter = TimeSpan.FromSeconds(3);

    /// <summary>How long a peer must serve. After a shared outage it is longer, because instances reconnect one by one.</summary>
    private static readonly TimeSpan s_confirmation = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_confirmationAfterSharedOutage = TimeSpan.FromSeconds(3.5);

    /// <summary>Two losses within this time count as one. A peer that is silent for less still counts as serving.</summary>
    private static readonly TimeSpan s_sameTime = TimeSpan.FromSeconds(3);

    private TimeSpan? _unreadSince;
    private TimeSpan? _peerAnsweredAt;
    private TimeSpan? _peerServedAt;
    private TimeSpan? _peerServesSince;
    private bool _isAnyPeerAnswering;
    private bool _isOutageShared;
    private int _peersOfLastAnswer;

    /// <summary>Why the instance is out of the pool; null while it is in.</summary>
    public string? Reason { get; private set; }

    public bool CanRead(TimeSpan now) => _unreadSince is not { } since || now - since < s_readTimeout;

    public void ReadBegan(TimeSpan now) => _unreadSince ??= now;

    public void ReadSucceeded() => (_unreadSince, _peerServesSince, _isOutageShared, Reason) = (null, null, false, null);

    /// <param name="states">What the peers have answered to one round of questions.</param>
    public void PeersAnswered(IReadOnlyCollection<PeerState> states, TimeSpan now)
    {
        // The silence of a peer that has announced its stop says nothing about the network.
        _isAnyPeerAnswering = states.Any(state => state is not (PeerState.Unreachable or PeerState.Gone));
        if (_isAnyPeerAnswering || states.Count == 0)
        {
            _peersOfLastAnswer = states.Count(state =>
                state is not (PeerState.Unreachable or PeerState.Gone or PeerState.Stopping)
            );
            _peerAnsweredAt = _peersOfLastAnswer > 0 ? now : null;
        }

        var isAnyServing = states.Contains(PeerState.Serving);
        _peerServedAt = isAnyServing ? now : _peerServedAt;
        if (!CanRead(now))
        {
            _peerServesSince = isAnyServing ? _peerServesSince ?? now : null;
            _isOutageShared |= !isAnyServing && states.Any(state => state is PeerState.NoStorage or PeerState.LeftPool);
        }
    }

    /// <summary>Updates <see cref="Reason"/>.</summary>
    /// <param name="mayLackOneMachine">As <see cref="Storage.StoreState.MayLackOneMachine"/>. A sole peer may have run on that machine.</param>
    public void Judge(TimeSpan now, bool mayLackOneMachine)
    {
        if (_unreadSince is not { } since || now - since < s_leaveAfter)
        {
            return;
        }

        var confirmation = _isOutageShared ? s_confirmationAfterSharedOutage : s_confirmation;
        if (_peerServedAt - _peerServesSince >= confirmation || (Reason == PeerServes && now - _peerServedAt < s_sameTime))
        {
            Reason = PeerServes;
        }
        else if (Reason == CutOff && _peerServesSince is not null)
        {
            Reason = PeerServes;
        }
        else
        {
            var isCutOff = !_isAnyPeerAnswering && !_isOutageShared && (_peerAnsweredAt - since)?.Duration() <= s_sameTime;
            Reason = isCutOff && !(mayLackOneMachine && _peersOfLastAnswer == 1) ? CutOff : null;
        }
    }
}
