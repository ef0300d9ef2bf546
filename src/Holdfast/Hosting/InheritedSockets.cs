using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Holdfast.Hosting;

/// <summary>
/// The listening sockets that systemd passes to the program (<c>sd_listen_fds(3)</c>). systemd keeps them open during a restart, so new
/// connections wait instead of being refused. They come from a socket unit, or are <see cref="StoredSockets"/>.
/// </summary>
internal static class InheritedSockets
{
    /// <summary>Begins the name of each stored socket. The name of a socket unit cannot have a slash.</summary>
    public const string StoredPrefix = "stored/";

    private const int FirstDescriptor = 3;

    /// <summary>The socket of a socket unit with this port and address; null if there is none.</summary>
    public static Socket? Find(EndPoint wanted) => ReadOfUnits().FirstOrDefault(socket => wanted.Equals(socket.LocalEndPoint));

    /// <summary>The addresses of socket units that no listener uses. Clients that connect to them get no answer.</summary>
    public static IEnumerable<EndPoint> FindUnused(IEnumerable<EndPoint> used) =>
        ReadOfUnits().Select(socket => socket.LocalEndPoint!).Except(used);

    /// <summary>The sockets that the previous process has stored. Call this once, because the caller owns them.</summary>
    public static IEnumerable<(string Name, Socket Socket)> TakeStored() =>
        from passed in ReadAll()
        where IsStored(passed.Name)
        select (passed.Name, new Socket(new SafeSocketHandle(passed.Descriptor, ownsHandle: true)));

    /// <summary>A socket that can be disposed. .NET shuts an owned socket down when it closes it, also for systemd.</summary>
    /// <remarks>
    /// The descriptor does not block, if a process has used it before. .NET would pass that mode on to each accepted socket, and a
    /// <see cref="NetworkStream"/> refuses those. The property does not change the descriptor.
    /// </remarks>
    public static Socket Borrow(nint descriptor) => new(new SafeSocketHandle(descriptor, ownsHandle: false)) { Blocking = true };

    private static bool IsStored(string name) => name.StartsWith(StoredPrefix, StringComparison.Ordinal);

    private static IEnumerable<Socket> ReadOfUnits() =>
        ReadAll().Where(passed => !IsStored(passed.Name)).Select(passed => Borrow(passed.Descriptor));

    private static IEnumerable<(int Descriptor, string Name)> ReadAll()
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
            return [];
        }

        var names = Environment.GetEnvironmentVariable("LISTEN_FDNAMES")?.Split(':') ?? [];
        return Enumerable.Range(0, count).Select(index => (FirstDescriptor + index, names.ElementAtOrDefault(index) ?? ""));
    }
}
