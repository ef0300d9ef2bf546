namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>A server has accepted the connection, but has failed the TLS handshake or the proxy's greeting.</summary>
public sealed class HandshakeException(string message, Exception? cause = null) : IOException(message, cause)
{
    /// <summary>True if the server speaks the Redis protocol, but is no instance of Holdfast, or one that is too old.</summary>
    public bool IsOtherServer { get; init; }
}
