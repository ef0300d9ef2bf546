using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Holdfast.Testing;

/// <summary>Ports for servers that cannot choose one themselves, or that start again on the same one.</summary>
/// <remarks>
/// The kernel can give a port of its ephemeral range to any socket while the server is not listening. So these ports lie outside that
/// range. A test process holds a lock for each of its ports until it ends, so no two processes get the same port.
/// </remarks>
internal static class Ports
{
    /// <summary>Above the default ports of the programs that the tests start.</summary>
    private const int Lowest = 12_000;

    private static readonly int[] s_candidates = ListCandidates();
    private static readonly List<Socket> s_locks = [];

    // Processes begin far apart. So a process seldom gets a port on which the servers of an ended one still have connections.
    private static int s_next = Environment.ProcessId % 1000 * s_candidates.Length / 1000;

    /// <summary>Returns a port that belongs to the caller, on every address, until this process ends.</summary>
    /// <param name="address">Where the server will listen.</param>
    public static int Free(string address = "127.0.0.1")
    {
        lock (s_locks)
        {
            HashSet<int> listening =
            [
                .. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port),
            ];
            for (int tried = 0; tried < s_candidates.Length; tried++)
            {
                int port = s_candidates[s_next++ % s_candidates.Length];
                if (!listening.Contains(port) && TryLock(port) && CanBind(new IPEndPoint(IPAddress.Parse(address), port)))
                {
                    return port;
                }
            }
        }

        throw new InvalidOperationException($"No port from {Lowest} on is free outside net.ipv4.ip_local_port_range.");
    }

    /// <summary>The ports that the kernel chooses from for port 0 and for outgoing connections.</summary>
    public static (int First, int Last) ReadEphemeralRange()
    {
        string[] range = File.ReadAllText("/proc/sys/net/ipv4/ip_local_port_range").Split();
        return (int.Parse(range[0], CultureInfo.InvariantCulture), int.Parse(range[1], CultureInfo.InvariantCulture));
    }

    /// <summary>
    /// The lock is the name of an abstract Unix socket. Like a port, it belongs to the network namespace, needs no rights, and is free
    /// again when its process dies.
    /// </summary>
    public static bool TryLock(int port)
    {
        Socket name = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        if (!TryBind(name, new UnixDomainSocketEndPoint($"\0holdfast-test-port-{port}")))
        {
            name.Dispose();
            return false;
        }

        lock (s_locks)
        {
            s_locks.Add(name);
        }

        return true;
    }

    private static int[] ListCandidates()
    {
        (int first, int last) = ReadEphemeralRange();
        return [.. Enumerable.Range(Lowest, IPEndPoint.MaxPort - Lowest + 1).Where(port => port < first || port > last)];
    }

    /// <summary>Does not listen: a child process that is just starting has a copy of the socket, which would block the server.</summary>
    private static bool CanBind(IPEndPoint address)
    {
        using Socket probe = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        return TryBind(probe, address);
    }

    private static bool TryBind(Socket socket, EndPoint address)
    {
        try
        {
            socket.Bind(address);
            return true;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
