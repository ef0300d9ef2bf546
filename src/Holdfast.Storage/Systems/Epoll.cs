using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>Reports new input on sockets, with Linux's epoll(7). One thread waits, and any may call the other members.</summary>
/// <remarks>Its methods throw <see cref="IOException"/>.</remarks>
public sealed partial class Epoll : IDisposable
{
    private const int MaxEvents = 256;
    private const long WakeUpId = -1;

    private const int Interrupted = 4; // EINTR
    private const int NoSpace = 28; // ENOSPC
    private const int CloseOnExec = 0x80000; // EPOLL_CLOEXEC and EFD_CLOEXEC
    private const int Add = 1; // EPOLL_CTL_ADD
    private const uint Readable = 0x1; // EPOLLIN
    private const uint HasUrgentData = 0x2; // EPOLLPRI
    private const uint PeerHasClosed = 0x2000; // EPOLLRDHUP
    private const uint EdgeTriggered = 1u << 31; // EPOLLET

    /// <summary>An event has four bytes of flags and eight of data. Only x86 has no padding between them.</summary>
    private static readonly int s_idAt = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 4 : 8;

    private readonly byte[] _events = new byte[MaxEvents * EventBytes];
    private readonly SocketInput[] _inputs = new SocketInput[MaxEvents];
    private readonly SafeFileHandle _epoll = Own(Create(CloseOnExec), "epoll_create1");
    private readonly SafeFileHandle _wakeUps = Own(CreateEventFile(0, CloseOnExec), "eventfd");

    public Epoll() => Watch(_wakeUps, WakeUpId);

    private static int EventBytes => s_idAt + sizeof(long);

    /// <summary>Watches a socket until it is closed.</summary>
    /// <param name="id">0 or more.</param>
    public void Watch(Socket socket, long id) => Watch(socket.SafeHandle, id);

    /// <summary>Returns the new input, which is valid until the next call. Each arrival is reported once, even if it stays unread.</summary>
    /// <param name="blocks">True to wait for input or for <see cref="WakeUp"/>.</param>
    public ReadOnlySpan<SocketInput> Wait(bool blocks)
    {
        int events = WaitForEvents(_epoll, _events, MaxEvents, timeoutMs: blocks ? -1 : 0);
        if (events < 0 && Marshal.GetLastPInvokeError() != Interrupted)
        {
            throw Failure("epoll_wait");
        }

        int count = 0;
        for (int at = 0; at < events * EventBytes; at += EventBytes)
        {
            if (MemoryMarshal.Read<long>(_events.AsSpan(at + s_idAt)) is var id and not WakeUpId)
            {
                _inputs[count++] = new(id, HasBoundary: MemoryMarshal.Read<uint>(_events.AsSpan(at)) != Readable);
            }
        }

        return _inputs.AsSpan(0, count);
    }

    /// <summary>Ends the present wait, or else the next one.</summary>
    public void WakeUp() => _ = WriteEventFile(_wakeUps, 1);

    public void Dispose()
    {
        _epoll.Dispose();
        _wakeUps.Dispose();
    }

    private static SafeFileHandle Own(int descriptor, string call) =>
        descriptor >= 0 ? new(descriptor, ownsHandle: true) : throw Failure(call);

    private static IOException Failure(string call)
    {
        int error = Marshal.GetLastPInvokeError();
        string remedy = error == NoSpace ? " Raise the sysctl fs.epoll.max_user_watches." : "";
        return new($"{call} failed: {Marshal.GetPInvokeErrorMessage(error)}.{remedy}", error);
    }

    private void Watch(SafeHandle file, long id)
    {
        Span<byte> wanted = stackalloc byte[EventBytes];
        MemoryMarshal.Write(wanted, Readable | HasUrgentData | PeerHasClosed | EdgeTriggered);
        MemoryMarshal.Write(wanted[s_idAt..], id);
        if (Control(_epoll, Add, file, wanted) != 0)
        {
            throw Failure("epoll_ctl");
        }
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle epoll, int operation, SafeHandle file, ReadOnlySpan<byte> wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int WaitForEvents(SafeFileHandle epoll, Span<byte> events, int most, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial int CreateEventFile(uint count, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write")]
    private static partial int WriteEventFile(SafeFileHandle file, ulong count);
}
