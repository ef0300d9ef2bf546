using System.Net;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Transport;

/// <summary>Makes connections: over sockets, or in memory for a simulation.</summary>
internal interface ITransport
{
    /// <summary>
    /// Begins to connect and returns at once. The handler is called later, from other threads. TCP and TLS together may take
    /// <paramref name="timeout"/>.
    /// </summary>
    /// <exception cref="System.Net.Sockets.SocketException">The process has too many open files. The handler is not called.</exception>
    ITransportConnection Connect(IPEndPoint endpoint, ITransportHandler handler, TimeSpan timeout);
}

/// <summary>One connection to a coordinator. All members are thread-safe and return at once.</summary>
internal interface ITransportConnection
{
    /// <summary>Sends the output of the handler. If a send is under way, it also takes the new output.</summary>
    void Flush();

    /// <summary>Ends the connection. Later calls do nothing.</summary>
    void Close(string reason);
}

/// <summary>
/// Receives the events of a connection. <see cref="Opened"/> comes first, unless <see cref="Closed"/> comes instead. Nothing comes after
/// <see cref="Closed"/>. Calls of <see cref="Received"/> never overlap, and neither do calls of <see cref="TakeOutput"/>.
/// </summary>
internal interface ITransportHandler
{
    /// <summary>TCP is connected, and TLS where it is configured.</summary>
    void Opened();

    /// <summary>The memory for the next bytes. It is valid until <see cref="Received"/>.</summary>
    Memory<byte> ReceiveMemory();

    /// <summary>At least one byte was written to <see cref="ReceiveMemory"/>.</summary>
    void Received(int count);

    /// <summary>Moves all output to <paramref name="output"/>, which is empty. False when there is none.</summary>
    bool TakeOutput(CqlOutput output);

    /// <summary>The connection has ended, or could not be made.</summary>
    void Closed(string reason);
}
