using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>Owns connections. Called under the cluster's lock.</summary>
internal interface IConnectionOwner
{
    /// <summary>The first response has come. If the owner closes the connection now, no password is sent.</summary>
    void Answered(CqlConnection connection)
    {
    }

    /// <summary>The connection may take requests.</summary>
    void Ready(CqlConnection connection);

    void Pushed(CqlConnection connection, ServerEvent pushed);

    /// <summary>A request was served after the client had given it up.</summary>
    void OnLateResponse(TimeSpan now)
    {
    }

    /// <summary>The connection has ended, or could not be made. Its requests have been told.</summary>
    void Closed(CqlConnection connection, string reason);
}
