namespace Holdfast.Proxy.Instances;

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
