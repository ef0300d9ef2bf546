using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Holdfast.Storage.Systems;

/// <summary>Passes a descriptor to another process on Linux (<c>SCM_RIGHTS</c> in <c>unix(7)</c>), which .NET cannot do.</summary>
internal static unsafe partial class DescriptorPassing
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int Rights = 1; // SCM_RIGHTS
    private const int Interrupted = 4; // EINTR

    /// <inheritdoc cref="Platform.SendWithSocket"/>
    public static void Send(Socket channel, ReadOnlySpan<byte> datagram, Socket attached)
    {
        ControlMessage control = new()
        {
            Length = (nuint)(sizeof(nuint) + (3 * sizeof(int))), // without the padding at its end
            Level = SocketLevel,
            Type = Rights,
            Descriptor = (int)attached.Handle,
        };
        fixed (byte* bytes = datagram)
        {
            Vector data = new() { Start = bytes, Length = (nuint)datagram.Length };
            Message message = new()
            {
                Vectors = &data,
                VectorCount = 1,
                Control = &control,
                ControlLength = (nuint)sizeof(ControlMessage),
            };
            while (SendMessage((int)channel.Handle, &message, 0) < 0)
            {
                if (Marshal.GetLastPInvokeError() is var error and not Interrupted)
                {
                    throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
                }
            }
        }

        GC.KeepAlive(channel);
        GC.KeepAlive(attached);
    }

    [LibraryImport("libc", EntryPoint = "sendmsg", SetLastError = true)]
    private static partial nint SendMessage(int socket, Message* message, int flags);

    /// <summary><c>struct msghdr</c></summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Message
    {
        public void* Name;
        public uint NameLength;
        public Vector* Vectors;
        public nuint VectorCount;
        public ControlMessage* Control;
        public nuint ControlLength;
        public int Flags;
    }

    /// <summary><c>struct iovec</c></summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Vector
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary><c>struct cmsghdr</c> with one descriptor</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct ControlMessage
    {
        public nuint Length;
        public int Level;
        public int Type;
        public int Descriptor;
    }
}
