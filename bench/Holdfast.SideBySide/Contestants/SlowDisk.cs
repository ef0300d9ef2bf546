using System.Runtime.InteropServices;

namespace Holdfast.SideBySide.Contestants;

/// <summary>Starts programs whose <c>fsync</c> and <c>fdatasync</c> take longer, as on the network disk of a cloud. It needs Linux 5.5.</summary>
/// <remarks>
/// A child inherits the seccomp filter of the thread that starts it. That filter makes each sync wait for this process, which lets it
/// go on after the delay. So the servers are the usual programs, and all their other calls run at full speed.
/// </remarks>
internal static unsafe partial class SlowDisk
{
    /// <summary>So many syncs of one program can wait at the same time.</summary>
    private const int Delayers = 4;

    private const int NoNewPrivileges = 38;
    private const int SetFilter = 1;
    private const int WithListenerAndSpeculation = 8 | 4;
    private const uint Receive = 0xC0502100;
    private const uint Answer = 0xC0182101;

    private static readonly (int Seccomp, uint Fsync, uint Fdatasync) s_calls =
        RuntimeInformation.ProcessArchitecture == Architecture.X64 ? (317, 74u, 75u) : (277, 82u, 83u);

    public static TimeSpan Delay => TimeSpan.FromMilliseconds(1);

    /// <summary>Calls a function that starts programs, and returns its result.</summary>
    /// <param name="isSlow">False for the disk as it is.</param>
    /// <exception cref="InvalidOperationException">The kernel refuses the filter.</exception>
    public static T StartIf<T>(bool isSlow, Func<T> start) => isSlow ? StartFiltered(start) : start();

#pragma warning disable VSTHRD002 // The benchmark has no context, and does nothing else meanwhile.
    private static T StartFiltered<T>(Func<T> start) =>
        Task
            .Factory.StartNew(
                () =>
                {
                    var listener = FilterThisThread();
                    for (var count = 0; count < Delayers; count++)
                    {
                        new Thread(() => DelaySyncs(listener)) { IsBackground = true }.Start();
                    }

                    return start();
                },
                CancellationToken.None,
                TaskCreationOptions.LongRunning, // a thread of its own, because nothing removes a filter
                TaskScheduler.Default
            )
            .GetAwaiter()
            .GetResult();
#pragma warning restore VSTHRD002

    private static int FilterThisThread()
    {
        var rules = stackalloc Rule[]
        {
            new(Code: 0x20, 0, 0, Value: 0), // loads the number of the call
            new(Code: 0x15, IfEqual: 2, 0, s_calls.Fsync),
            new(Code: 0x15, IfEqual: 1, 0, s_calls.Fdatasync),
            new(Code: 0x06, 0, 0, Value: 0x7FFF0000), // allows it
            new(Code: 0x06, 0, 0, Value: 0x7FC00000), // asks the listener
        };
        var program = stackalloc nint[] { 5, (nint)rules };
        var listener =
            prctl(NoNewPrivileges, 1, 0, 0, 0) == 0
                ? syscall(s_calls.Seccomp, SetFilter, WithListenerAndSpeculation, program)
                : -1;
        return listener >= 0
            ? (int)listener
            : throw new InvalidOperationException($"seccomp cannot slow the disk: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    private static void DelaySyncs(int listener)
    {
        var call = stackalloc ulong[10];
        var answer = stackalloc ulong[3];
        _ = prctl(option: 29, 1, 0, 0, 0); // wakes this thread on time, and not up to 50 µs later
        while (true)
        {
            new Span<ulong>(call, 10).Clear();
            if (ioctl(listener, Receive, call) == 0)
            {
                _ = usleep((uint)Delay.TotalMicroseconds);
                (answer[0], answer[1], answer[2]) = (call[0], 0, 1UL << 32); // the id, and the flag that lets the call go on
                _ = ioctl(listener, Answer, answer);
            }
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Rule(ushort Code, byte IfEqual, byte Otherwise, uint Value);

#pragma warning disable IDE1006 // The kernel's own names.
    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nint a, nint b, nint c, nint d);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint operation, nint flags, nint* program);

    [LibraryImport("libc")]
    private static partial int ioctl(int descriptor, nuint request, ulong* record);

    [LibraryImport("libc")]
    private static partial int usleep(uint microseconds);
#pragma warning restore IDE1006
}
