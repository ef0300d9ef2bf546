using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Instances;

/// <summary>An instance in the words of the log and the status.</summary>
/// <param name="State">An <see cref="InstanceState"/>.</param>
/// <param name="Reason">Why it has that state, with the remedy; null while it serves.</param>
/// <param name="Version">Null before its first answer.</param>
/// <param name="Warning">The promises that the proxy cannot keep with it; null for none.</param>
public sealed record InstanceStatus(
    string Address,
    string State,
    DateTimeOffset Since,
    string? Reason,
    string? Version,
    string? Warning
)
{
    public int Clients { get; init; }

    public static InstanceStatus Of(ProxiedInstance instance, DateTimeOffset now)
    {
        var (address, report) = (instance.Address.ToString(), instance.Report);
        var warning = instance.State.TakesCommands() && FindLimits(report!) is { } limits ? $"{address} {limits}" : null;
        return new(address, instance.State.ToName(), now, Explain(instance.State, instance.Health), report?.Version, warning);
    }

    public bool Is(InstanceState state) => State == state.ToName();

    private static string? Explain(InstanceState state, InstanceHealth health) =>
        state switch
        {
            InstanceState.Serving => null,
            InstanceState.Leaving => "it is about to stop, or was taken out of use",
            InstanceState.Ejected => "it has failed what another instance could serve, or is far slower. It returns by itself",
            InstanceState.NoStorage => "it cannot read its storage. Run 'holdfast status' on its machine",
            InstanceState.Silent => "it does not answer. Check its machine, and the network",
            InstanceState.Stopped => "it has closed its connections in order",
            InstanceState.Down when health.Problem is { } problem =>
                $"{problem.TrimEnd('.')}. Check that it runs, that this is its Redis port, that both or neither use TLS, "
                    + "and that it has not reached limits.max_connections",
            InstanceState.Down => "it has not answered yet",
            InstanceState.Unconfirmed when health.Membership.Login == LoginVerdict.Pending =>
                "it has no password, and the other instances have not answered yet",
            InstanceState.Unconfirmed when health.Report?.Storage is null => "it has not read its storage yet",
            InstanceState.Unconfirmed when health.Report.IsListed is false =>
                "it has not written its row into the storage yet. If that lasts, run 'holdfast status' on its machine",
            InstanceState.Unconfirmed =>
                "the other instances have not seen it in their storage yet. This is normal for a few seconds after its start",
            InstanceState.Refused when health.IsOtherServer =>
                $"it is not the Redis port of Holdfast {ReleaseInfo.OldestPeer} or later ({health.Problem}). Upgrade an older Holdfast. "
                    + "Remove any other server from proxy.to, because it may be a real Redis with other sessions",
            InstanceState.Refused when health.Membership.Login == LoginVerdict.Exposed =>
                "it asks this proxy for no password, and other machines can reach the proxy. Set redis.password on the instance, and keep "
                    + "the proxy's certificate out of its access.file. Or set the proxy's redis.listen_address to 127.0.0.1",
            InstanceState.Refused when health.Membership.Verdict is not (StorageMatch.OtherStorage or StorageMatch.Copy) =>
                "it serves clients without a password or token, and another instance does not. "
                    + "Give all instances the same redis.password and access.file. An instance that is down counts until you remove it from proxy.to",
            InstanceState.Refused when health.Membership.Verdict == StorageMatch.Copy =>
                "it has a copy of the storage, and not that of the other instances. Remove it from proxy.to, or give it their storage",
            InstanceState.Refused =>
                "it has another storage than the one with the sessions, so it would log all users out. Check its volume and its storage "
                    + "settings. If the new storage is what you want, run 'holdfast accept-storage' on its machine",
        };

    private static string? FindLimits(InstanceReport report) =>
        report switch
        {
            { HasFences: false } =>
                "forwards its writes to the other store of a move. The proxy repeats a write only if the instance has closed its connection, "
                    + "and cannot stop a first attempt that still reaches the storage. 'holdfast move status' has the next step.",
            { Storage: null } =>
                "cannot write an id into its storage, so the proxy cannot check which storage it has. Run 'holdfast status' on its machine.",
            _ => null,
        };
}
