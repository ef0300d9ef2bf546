using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>Waits for the response under one stream id. Called under the cluster's lock.</summary>
internal abstract class PendingResponse
{
    /// <exception cref="ProtocolException">The response is not valid. The connection is closed.</exception>
    public abstract void OnResponse(CqlConnection connection, in Envelope response);

    /// <summary>The connection has ended before the response.</summary>
    public abstract void Lost(CqlConnection connection, string reason);
}
