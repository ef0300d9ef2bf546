using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Holdfast.Hosting;

/// <summary>
/// The listening sockets that systemd passes to the program (<c>sd_listen_fds(3)</c>). systemd keeps them open during a restart, so new
/// connections wait instead of being refused.
/// </summary>
internal static class InheritedSockets
{
    private const int FirstDescriptor = 3;

    /// <summary>The inherited socket with this port and address; null if there is none.</summary>
    public static Socket? Find(EndPoint wanted) => ReadAll().FirstOrDefault(socket => wanted.Equals(socket.LocalEndPoint));

    /// <summary>The addresses of the inherited sockets that no listener uses. Clients that connect to them get no answer.</summary>
    public static IEnumerable<EndPoint> FindUnused(IEnumerable<EndPoint> used) =>
        ReadAll().Select(socket => socket.LocalEndPoint!).Except(used);

    private static IEnumerable<Socket> ReadAll()
    {
        if (
            Environment.GetEnvironmentVariable("LISTEN_PID") != Environment.ProcessId.ToString(CultureInfo.InvariantCulture)
            || !int.TryParse(
                Environment.GetEnvironmentVariable("LISTEN_FDS"),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var count
            )
        )
        {
            yield break;
        }

        for (var descriptor = FirstDescriptor; descriptor < FirstDescriptor + count; descriptor++)
        {
            // Not owned, because .NET shuts an owned socket down when it closes it, also for systemd.
            yield return new Socket(new SafeSocketHandle(descriptor, ownsHandle: false));
        }
    }
}
