using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>Has a file descriptor store, as systemd does. It reads the messages of a process only after that process has ended.</summary>
internal sealed partial class StandInManager : IServiceManager
{
    private const int DontWait = 0x40; // MSG_DONTWAIT
    private const int CloseOnExec = 0x4000_0000; // MSG_CMSG_CLOEXEC

    private readonly Socket _notifications = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly List<(string Name, int Descriptor)> _store = [];
    private readonly string _folder;
    private Testing.HoldfastProcess? _process;
    private string _earlierLog = "";

    public StandInManager(string folder)
    {
        _folder = folder;
        _notifications.Bind(new UnixDomainSocketEndPoint(Path.Combine(folder, "notify")));
    }

    public string Log => _earlierLog + _process?.Output + _process?.Error;

    public Task StartAsync()
    {
        int[] copies = [.. _store.Select(stored => Duplicate(stored.Descriptor))]; // a duplicate stays open in a child process
        string moves = string.Concat(copies.Select((copy, index) => $" {3 + index}<&{copy} {copy}<&-"));
        _process = Testing.HoldfastProcess.StartThrough(
            ["bash", "-c", $"exec{moves}; LISTEN_PID=$$ exec \"$@\"", "bash"],
            _folder,
            ["serve", "--config", "holdfast.yaml"],
            ("NOTIFY_SOCKET", Path.Combine(_folder, "notify")),
            ("LISTEN_FDS", $"{copies.Length}"),
            ("LISTEN_FDNAMES", string.Join(':', _store.Select(stored => stored.Name))),
            HoldfastProcess.LongDeadline
        );
        Array.ForEach(copies, copy => _ = Close(copy));
        return Task.CompletedTask;
    }

    public async Task EndProcessAsync(bool isCrash)
    {
        await _process!.SignalAsync(isCrash ? "KILL" : "TERM");
        await WaitForExitAsync();
    }

    /// <summary>Returns the names in the store after the end of the process.</summary>
    public async Task<IEnumerable<string>> WaitForExitAsync()
    {
        await _process!.ExitAsync();
        _earlierLog = Log;
        await _process.DisposeAsync();
        _process = null;
        while (Receive() is var (lines, descriptor))
        {
            if (lines is ["READY=1"])
            {
                continue;
            }

            string name = Assert.Single(lines, line => line.StartsWith("FDNAME=", StringComparison.Ordinal))["FDNAME=".Length..];
            Assert.Matches("^[ -9;-~]{1,255}$", name); // systemd ignores any other name
            if (lines.Contains("FDSTOREREMOVE=1"))
            {
                Remove(stored => stored.Name == name);
            }
            else if (lines.Contains("FDSTORE=1"))
            {
                _store.Add((name, descriptor!.Value));
            }
        }

        return _store.Select(stored => stored.Name);
    }

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(Log); // shown if the test fails
        await (_process?.DisposeAsync() ?? default);
        Remove(_ => true);
        _notifications.Dispose();
    }

    private void Remove(Predicate<(string Name, int Descriptor)> which)
    {
        _store.FindAll(which).ForEach(stored => _ = Close(stored.Descriptor));
        _store.RemoveAll(which);
    }

    /// <summary>Returns null if no message waits. The arrays are iovec, cmsghdr and msghdr of a 64-bit Linux.</summary>
    private unsafe (string[] Lines, int? Descriptor)? Receive()
    {
        byte* text = stackalloc byte[4096];
        nint* vector = stackalloc nint[] { (nint)text, 4096 };
        nint* control = stackalloc nint[3];
        nint* message = stackalloc nint[] { 0, 0, (nint)vector, 1, (nint)control, 3 * sizeof(nint), 0 };
        int length = (int)ReceiveMessage((int)_notifications.Handle, message, DontWait | CloseOnExec);
        if (length < 0)
        {
            return null;
        }

        return (Encoding.ASCII.GetString(text, length).Split('\n'), message[5] == 0 ? null : *(int*)(control + 2));
    }

    [LibraryImport("libc", EntryPoint = "recvmsg")]
    private static unsafe partial nint ReceiveMessage(int socket, nint* message, int flags);

    [LibraryImport("libc", EntryPoint = "dup")]
    private static partial int Duplicate(int descriptor);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
