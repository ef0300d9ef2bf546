using Holdfast.Engines;
using Holdfast.Peers;

namespace Holdfast.Admin;

/// <summary>Adds the instances to the status, with what keeps them from working together.</summary>
internal static class PeerFindings
{
    /// <param name="instances">This instance first; empty if the engine has only one.</param>
    public static StatusView AddTo(StatusView status, IReadOnlyList<Peer> instances)
    {
        status = status with
        {
            Instances = [.. instances.Select((instance, index) => ViewOf(instance, isThis: index == 0))],
            Warnings = [.. status.Warnings, .. instances.SelectMany(WarnOfState), .. WarnOfSettings(instances)],
        };
        if (status.Instance.LeftPool is not { } reason)
        {
            return status;
        }

        var cause = status.Health == StatusHealth.Unavailable ? $" {status.Summary}" : "";
        return status with { Health = StatusHealth.Unavailable, Summary = $"This instance has left the pool: {reason}.{cause}" };
    }

    private static PeerView ViewOf(Peer instance, bool isThis) =>
        new(instance.Row.Machine, instance.Row.Address, instance.Row.Version, instance.State, instance.Row.Started, isThis);

    private static string NameOf(Peer instance) => $"{instance.Row.Machine} ({instance.Row.Address})";

    private static IEnumerable<string> WarnOfState(Peer instance, int index)
    {
        if (instance.State == PeerState.Unreachable)
        {
            var tried = instance.Row.Urls.Count == 0 ? "" : $" at {string.Join(" or ", instance.Row.Urls)}";
            yield return $"The instance on {NameOf(instance)} does not answer{tried}. If this instance loses the storage and reaches no "
                + "other instance, it keeps reporting ready. If that instance is running, check the network, or set its readiness.advertise_url.";
        }

        if (instance.State == PeerState.LeftPool && index > 0)
        {
            yield return $"The instance on {NameOf(instance)} cannot read the storage, and has left the pool. Its status has the cause.";
        }
    }

    /// <summary>A peer of another version may not tell all settings.</summary>
    private static IEnumerable<string> WarnOfSettings(IReadOnlyList<Peer> instances) =>
        from own in instances.Take(1).SelectMany(instance => instance.Row.Settings)
        let others = instances
            .Where(peer => peer.State != PeerState.Gone && peer.Row.Settings.GetValueOrDefault(own.Key, own.Value) != own.Value)
            .Select(NameOf)
            .ToList()
        where others.Count > 0
        select $"{own.Key} must be the same on all instances, but differs on {string.Join(", ", others)}. "
            + "Correct it, and restart that instance or this one.";
}
