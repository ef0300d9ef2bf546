namespace Holdfast.Protocols.Resp.Connections;

/// <summary>The state of a <see cref="ClientConnection"/>. A connection can skip states, but never returns to an earlier one.</summary>
public enum ConnectionState
{
    Open,

    /// <summary>The server stops, or has left the pool. The commands that have arrived still run.</summary>
    Stopping,

    /// <summary>The client reads no replies, and its backlog had no more room. One error will replace the replies to the backlog.</summary>
    Overflowed,

    /// <summary>No further command starts, as after QUIT. The replies so far are still sent.</summary>
    Closing,

    /// <summary>Nothing is sent or received any more.</summary>
    Closed,
}
