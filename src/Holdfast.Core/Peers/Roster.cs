namespace Holdfast.Peers;

/// <summary>The instances on one storage, as far as this one knows them. The <see cref="PeerWatch"/> keeps it up to date. Thread-safe.</summary>
/// <remarks>The roster needs no store, so the start builds it first. Until the peers have been asked, it promises nothing about them.</remarks>
/// <param name="own">Null for a storage that only one instance can open.</param>
public sealed class Roster(InstanceRow? own)
{
    /// <summary>Each instance reads the list of instances, and renews its own row, this often.</summary>
    public static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Listing _listed = new([], 0, HasOwn: false);
    private volatile Peer[] _peers = [];

    /// <summary>For a storage that only one instance can open.</summary>
    public static Roster Alone { get; } = new(own: null);

    /// <summary>Null for a storage that only one instance can open.</summary>
    public InstanceRow? Own => own;

    public Listing Listed
    {
        get => _listed;
        set => _listed = value;
    }

    /// <summary>The other instances with their last answers, also the retired ones.</summary>
    public IReadOnlyList<Peer> Peers => _peers;

    /// <summary>Completes when the listed peers have been asked once.</summary>
    public Task FirstRound => _firstRound.Task;

    /// <summary>The peers, except the retired ones.</summary>
    public IEnumerable<Peer> Current => _peers.Where(peer => !peer.IsRetired);

    /// <summary>Whether a peer that may still run lacks one of the <see cref="InstanceRow.OwnFormats"/>.</summary>
    public bool HasPeerWithout(string format)
    {
        foreach (var peer in _peers)
        {
            if (peer is { IsRetired: false, State: not PeerState.Gone } && peer.Row.Formats?.Contains(format) is not true)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>This instance first, and then the <see cref="Current"/> peers. None for a storage that only one instance can open.</summary>
    public IReadOnlyList<(string Id, string Name)> ReadNames() =>
        own is null
            ? []
            : [.. from row in Current.Select(peer => peer.Row).Prepend(own) select (row.Id, $"{row.Machine} ({row.Address})")];

    /// <summary>The rows of the instances that may still run, with this one first. Null until the peers are known.</summary>
    public IReadOnlyList<InstanceRow>? ReadRows() =>
        own is null ? []
        : FirstRound.IsCompleted ? [own, .. from peer in Current where peer.State != PeerState.Gone select peer.Row]
        : null;

    /// <summary>Only for a shared storage.</summary>
    public ListedIds ReadIds(long nowMs)
    {
        var listed = _listed;
        var isRecent = nowMs - listed.AtMs <= 3 * ListInterval.TotalMilliseconds;
        return new(own!.Id, Array.ConvertAll(listed.Rows, row => row.Id), listed.HasOwn, isRecent);
    }

    public void NoteAnswers(IEnumerable<Peer> peers) =>
        _peers = [
            .. peers
                .OrderBy(peer => peer.Row.Machine, StringComparer.Ordinal)
                .ThenBy(peer => peer.Row.Address, StringComparer.Ordinal),
        ];

    public void NoteFirstRound() => _firstRound.TrySetResult();

    /// <summary>The rows of the peers in the storage, and when they were read.</summary>
    public sealed record Listing(InstanceRow[] Rows, long AtMs, bool HasOwn);
}
