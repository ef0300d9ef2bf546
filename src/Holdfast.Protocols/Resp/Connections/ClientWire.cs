using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>What a listener has accepted.</summary>
/// <param name="HasClosed">Whether the client has closed its side. Any thread may call it.</param>
/// <param name="Abort">Closes the stream at once. Any thread may call it.</param>
/// <param name="Stopping">Is cancelled when the server stops.</param>
public sealed record ClientWire(Stream Stream, Func<bool> HasClosed, Action Abort, CancellationToken Stopping)
{
    /// <summary>Null for a connection in memory.</summary>
    public Socket? Socket { get; init; }

    /// <summary>The client's; null if it has shown none.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Whether the listener can serve this connection as a proxy's trunk.</summary>
    public bool MayBecomeTrunk { get; init; }

    /// <summary>True if the stream itself keeps its bytes until the end of the socket thread's round, as a link on a trunk does.</summary>
    public bool SendsInRounds { get; init; }

    public PauseWatch? Pauses { get; init; } = PauseWatch.OfProcess;

    /// <inheritdoc cref="ArrivalClock.HasWaitedForStart"/>
    public bool HasWaitedForStart { get; init; }

    public EndPoint? Remote { get; init; }

    public EndPoint? Local { get; init; }

    /// <summary>Null on a Unix socket.</summary>
    public IPAddress? Address => (Remote as IPEndPoint)?.Address;
}
