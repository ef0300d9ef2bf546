using System.Net;
using System.Net.Sockets;

namespace Holdfast.Hosting;

/// <summary>
/// Keeps the listening sockets for sessions in systemd's file descriptor store, so that they stay open through a restart or a crash.
/// </summary>
/// <remarks>
/// A new process removes the sockets from the store, and stores them again once it serves. If the start fails, the ports close.
/// So no client waits for a service that cannot start.
/// <para>
/// A socket unit is not the default, because the ports would be configured in two files, and a connection would start a stopped
/// service. The program pauses by itself after a failed start, because <c>RestartSteps=</c> needs systemd 254, and Debian 12 has
/// 252. A process that is killed during its start leaves the ports closed until the next one binds them.
/// </para>
/// </remarks>
internal sealed class StoredSockets
{
    private readonly ServiceManager _manager;

    // Kestrel only borrows these. The end of the process closes them without a shutdown, which would end systemd's copy too.
    private readonly List<Socket> _sockets = [];
    private readonly List<string> _closed = [];
    private EndPoint[] _wanted = [];

    private StoredSockets(ServiceManager manager) => _manager = manager;

    /// <summary>Null before <see cref="TakeOver"/>, and without a service manager.</summary>
    public static StoredSockets? Current { get; private set; }

    /// <summary>Takes the sockets of the previous process out of the store. Call this once, before anything can fail.</summary>
    public static void TakeOver()
    {
        if (ServiceManager.Find() is not { } manager)
        {
            return;
        }

        Current = new StoredSockets(manager);
        foreach (var (name, socket) in InheritedSockets.TakeStored())
        {
            Current._sockets.Add(socket);
            _ = manager.Remove(name); // HandOver logs a manager that cannot be reached
        }
    }

    /// <summary>Chooses the addresses to keep open, and closes the sockets of all others. Call this before anything is bound.</summary>
    public void KeepOnly(IEnumerable<EndPoint> addresses)
    {
        _wanted = [.. addresses.Where(address => address is not IPEndPoint { Port: 0 })]; // the next process would choose another port
        foreach (var socket in _sockets.Where(socket => !IsWanted(socket) || HasLostFile(socket)).ToList())
        {
            _closed.Add($"{socket.LocalEndPoint}");
            _sockets.Remove(socket);
            Close(socket);
        }
    }

    /// <summary>Whether the previous process has left a socket with this address.</summary>
    public bool Has(EndPoint address) => _sockets.Exists(socket => address.Equals(socket.LocalEndPoint));

    /// <summary>Returns the previous socket of an address that is kept open, or else binds one. Null for all other addresses.</summary>
    public Socket? Open(EndPoint address)
    {
        // By reference, so that a second listener with the same address fails as it does without systemd.
        if (!_wanted.Contains(address, ReferenceEqualityComparer.Instance))
        {
            return null;
        }

        _wanted = [.. _wanted.Where(wanted => !wanted.Equals(address))];
        if (_sockets.Find(socket => address.Equals(socket.LocalEndPoint)) is not { } owned)
        {
            _sockets.Add(owned = IPv6OnlyEndPoint.Bind(address));
        }

        return InheritedSockets.Borrow(owned.Handle);
    }

    /// <summary>Puts the sockets into the store. Call this when the server serves.</summary>
    public void HandOver(ILogger logger)
    {
        _closed.ForEach(logger.StoredSocketClosed);
        foreach (var socket in _sockets)
        {
            var address = $"{socket.LocalEndPoint}";

            // A colon separates the names in LISTEN_FDNAMES.
            if (_manager.Store(InheritedSockets.StoredPrefix + address.Replace(':', '_'), socket) is { } problem)
            {
                logger.SocketNotStored(address, problem);
            }
        }
    }

    /// <summary>Refuses connections from now on, and resets those that wait.</summary>
    public void CloseAll() => KeepOnly([]);

    private bool IsWanted(Socket socket) => _wanted.Any(address => IPv6OnlyEndPoint.Fits(socket, address));

    /// <summary>No client can reach a Unix socket whose file was removed.</summary>
    private static bool HasLostFile(Socket socket) =>
        socket.LocalEndPoint is UnixDomainSocketEndPoint path && !File.Exists(path.ToString());

    /// <summary>
    /// systemd may not have closed its copy yet. The shutdown ends the listening for all copies at once, so that the port can be bound
    /// on an overlapping address, such as 0.0.0.0 after 127.0.0.1.
    /// </summary>
    private static void Close(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It was bound, and did not listen.
        }

        socket.Dispose();
    }
}

/// <summary>The log lines of <see cref="StoredSockets"/>. Their ids never change.</summary>
internal static partial class StoredSocketsLog
{
    [LoggerMessage(1160, LogLevel.Information, "Closed the port {Address} of the previous process, because no setting names it")]
    public static partial void StoredSocketClosed(this ILogger logger, string address);

    [LoggerMessage(
        1161,
        LogLevel.Warning,
        "systemd did not get the port {Address}, so a restart will refuse connections: {Reason}"
    )]
    public static partial void SocketNotStored(this ILogger logger, string address, string reason);
}
