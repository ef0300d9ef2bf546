namespace Holdfast.Peers;

/// <summary>An instance as this one sees it.</summary>
/// <param name="Url">Where it has last answered; null if it has not.</param>
internal sealed record Peer(InstanceRow Row, PeerState State, Uri? Url = null);
