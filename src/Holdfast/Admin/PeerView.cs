using Holdfast.Peers;

namespace Holdfast.Admin;

/// <summary>One of the instances that share the storage.</summary>
/// <param name="Address">Its main listener.</param>
/// <param name="IsThis">Whether it is the instance that answers.</param>
internal sealed record PeerView(
    string Machine,
    string Address,
    string Version,
    PeerState State,
    DateTimeOffset Started,
    bool IsThis
)
{
    /// <inheritdoc cref="PeerAnswer.ClientsFail"/>
    public bool ClientsFail { get; init; }

    public static PeerView Of(Peer instance, bool isThis) =>
        new(instance.Row.Machine, instance.Row.Address, instance.Row.Version, instance.State, instance.Row.Started, isThis)
        {
            ClientsFail = instance.ClientsFail,
        };
}
