using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>A listening socket that stays open between two processes, as in the hands of systemd.</summary>
internal sealed partial class HeldPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public HeldPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _socket.Listen(512);
        Descriptor = Duplicate((int)_socket.Handle);
    }

    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    /// <summary>A duplicate, which stays open in child processes.</summary>
    public int Descriptor { get; }

    public void Dispose()
    {
        _ = Close(Descriptor);
        _socket.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "dup")]
    private static partial int Duplicate(int descriptor);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
