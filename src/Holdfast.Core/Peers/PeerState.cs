using System.Text.Json.Serialization;

namespace Holdfast.Peers;

[JsonConverter(typeof(JsonStringEnumConverter<PeerState>))]
public enum PeerState
{
    /// <summary>It can read, and asks for requests.</summary>
    Serving,
    Starting,
    Stopping,

    /// <summary>An operator has taken it out of use.</summary>
    Depooled,

    /// <summary>It cannot read, and lets commands wait.</summary>
    NoStorage,

    /// <summary>It cannot read, and has left the pool.</summary>
    LeftPool,

    /// <summary>It does not answer this instance.</summary>
    Unreachable,

    /// <summary>It does not answer, and no longer renews its row either.</summary>
    Gone,
}
