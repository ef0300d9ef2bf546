using Holdfast.Peers;

namespace Holdfast.Admin;

/// <summary>Findings about the other instances that share the storage.</summary>
/// <remarks>
/// Holdfast does not know how many instances a site should have, and a dead pod never returns under its name. So a dead instance
/// is forgotten after ten minutes. A silent peer that still renews its row is behind a firewall, and is only a warning. There, a
/// new peer looks dead until its first renewal, and a dead one looks alive for up to 40 seconds.
/// </remarks>
internal static class PeerFindings
{
    /// <param name="instances">This instance first; empty if the engine has only one.</param>
    public static IEnumerable<Finding> Of(IReadOnlyList<Peer> instances) =>
        [
            .. instances.Skip(1).Select(OfState).OfType<Finding>(),
            .. WarnOfSettings(instances).Select(text => new Finding(Impact.Warning, text)),
        ];

    private static string NameOf(Peer instance) => $"{instance.Row.Machine} ({instance.Row.Address})";

    private static Finding? OfState(Peer peer)
    {
        const string IfRunning = "check the network, or set its readiness.advertise_url.";
        var name = $"The instance on {NameOf(peer)}";
        var silent = $"{name} does not answer{(peer.Row.Urls.Count == 0 ? "" : $" at {string.Join(" or ", peer.Row.Urls)}")}";
        return peer.State switch
        {
            not PeerState.Gone when ReleaseInfo.IsTooOld(peer.Row.Version) => new(
                Impact.AtRisk,
                $"{name} is Holdfast {peer.Row.Version}, and cannot share a storage with this release: it can undo logouts, "
                    + $"and fail on new entries. Stop it, or upgrade it to {ReleaseInfo.OldestPeer} or later."
            ),
            PeerState.Serving when peer.ClientsFail => new(
                Impact.AtRisk,
                $"{name} fails requests of its clients. Its status has the cause. Stop no other instance meanwhile."
            ),
            PeerState.Serving or PeerState.Depooled => null,
            PeerState.Starting => new(Impact.AtRisk, $"{name} is starting. Stop no other instance until it serves."),
            PeerState.Stopping => new(Impact.AtRisk, $"{name} is stopping. Stop no other instance meanwhile."),
            PeerState.NoStorage => new(
                Impact.AtRisk,
                $"{name} cannot read the storage, or only its standbys. Its status has the cause."
            ),
            PeerState.LeftPool => new(
                Impact.AtRisk,
                $"{name} cannot read the storage, and has left the pool. Its status has the cause."
            ),
            _ when peer.WasDepooled => new(Impact.Warning, $"{silent}. An operator had taken it out of use."),
            _ when peer.RenewsRow => new(
                Impact.Warning,
                $"{silent}, but it runs. If this instance loses the storage and reaches no other instance, "
                    + $"it keeps reporting ready. So {IfRunning}"
            ),
            _ => new(
                Impact.AtRisk,
                $"{silent}. Restart it before you stop another one. If it is running, {IfRunning} "
                    + "A dead instance is forgotten after ten minutes."
            ),
        };
    }

    private static IEnumerable<string> WarnOfSettings(IReadOnlyList<Peer> instances) =>
        from own in instances.Take(1).SelectMany(instance => instance.Row.Settings)
        let others = instances
            .Where(peer => peer.State != PeerState.Gone && !peer.Row.AgreesWith(instances[0].Row, own.Key))
            .Select(NameOf)
            .ToList()
        where others.Count > 0
        select $"{own.Key} must be the same on all instances, but differs on {string.Join(", ", others)}. "
            + "Correct it, and restart that instance or this one.";
}
