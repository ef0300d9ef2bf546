using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Holdfast.Storage.Systems;

namespace Holdfast.Threading;

/// <summary>
/// Lets a socket thread send its replies together, after it has been round all sockets that are ready. A program with many
/// connections is then woken once for all of them, and the commit thread sends nothing itself. Thread-safe.
/// </summary>
/// <remarks>
/// With 32 clients, rounds give 1.45 times the rate of GET, and 1.22 times that of HTTP POST. Sending a lone reply at once gives
/// one client 1.09 times the rate of SET. <c>SocketThreading</c> has the method. Waking the commit thread only at the end of a
/// round is no faster. On Windows, .NET has no socket threads, and each reply leaves at once.
/// </remarks>
/// <param name="requestEnd">Makes the socket thread call <see cref="End"/> soon. Any thread may call it. Null for no waiting.</param>
public sealed class SocketRound(Action? requestEnd) : ICriticalNotifyCompletion
{
    /// <summary>After so many rounds with one reply, waiting only costs time.</summary>
    private const int MaxLonelyRounds = 8;

    /// <summary>So many replies then leave at once, before a round tries again.</summary>
    private const int RepliesWithoutWait = 64;

    private static readonly SocketRound s_none = new(requestEnd: null);

    [ThreadStatic]
    private static SocketRound? s_current;

    private readonly Lock _lock = new();
    private List<Action> _waiting = [];
    private List<Action> _due = [];

    // Only the socket thread uses these.
    private readonly List<Action> _last = [];
    private bool _isEnding;

    // Threads may lose each other's updates. That only changes when a reply leaves.
    private int _lonelyRounds;
    private int _skipsLeft;

    /// <summary>Await it to continue on the present socket thread, at the end of a round. On any other thread, it does not wait.</summary>
    public static SocketRound Current => s_current ?? s_none;

    /// <summary>Await it to leave a thread with a job of its own, such as the journal's, for this round. Socket threads and the pool go on.</summary>
    public SocketRound Return => s_current is null && !Thread.CurrentThread.IsThreadPoolThread ? this : s_none;

    public bool IsCompleted => requestEnd is null || (_skipsLeft > 0 && _skipsLeft-- > 0);

    /// <summary>Whether anything waits for <see cref="End"/>.</summary>
    public bool IsAwaited
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count > 0;
            }
        }
    }

    /// <summary>Gives each of .NET's socket threads its rounds. Call this before any other socket is used: the threads get sockets in turn.</summary>
    /// <remarks>.NET does not say when a round ends. But a socket that becomes ready during a round has its turn in the next one.</remarks>
    public static void Start(int threads)
    {
        for (var thread = 0; thread < threads && Platform.Current.CreateSocketPair() is var (bell, button); thread++)
        {
            _ = new SocketRound(() => button.Send([0])).RunAsync(bell);
            button.Send([0]);
        }
    }

    /// <summary>Runs an action at the end of the present socket thread's round, however few replies that has. Any other thread runs it at once.</summary>
    public static void RunAtEnd(Action action)
    {
        if (s_current is not { } round)
        {
            action();
            return;
        }

        round._last.Add(action);
        if (round is { _last.Count: 1, _isEnding: false })
        {
            round.RequestEnd();
        }
    }

    public SocketRound GetAwaiter() => this;

    public void GetResult() { }

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        lock (_lock)
        {
            _waiting.Add(continuation);
            if (_waiting.Count > 1)
            {
                return;
            }
        }

        RequestEnd();
    }

    /// <summary>Continues all that have waited. Only the socket thread calls this, and so becomes known to <see cref="Current"/>.</summary>
    public void End()
    {
        s_current = Thread.CurrentThread.IsThreadPoolThread ? null : this;
        _isEnding = true;
        RunLast(); // first too, because an action can add replies, or give another process work
        lock (_lock)
        {
            (_due, _waiting) = (_waiting, _due);
        }

        if (_due.Count > 0)
        {
            _lonelyRounds = _due.Count > 1 ? 0 : Math.Min(_lonelyRounds + 1, MaxLonelyRounds);
            _skipsLeft = _lonelyRounds == MaxLonelyRounds ? RepliesWithoutWait : 0;
            _due.ForEach(static continuation => continuation());
            _due.Clear();
            RunLast();
        }

        _isEnding = false;
    }

    private void RequestEnd() => requestEnd!();

    private void RunLast()
    {
        for (var index = 0; index < _last.Count; index++)
        {
            _last[index]();
        }

        _last.Clear();
    }

    private async Task RunAsync(Socket bell)
    {
        var rings = new byte[16];
        while (await bell.ReceiveAsync(rings.AsMemory()).ConfigureAwait(false) > 0)
        {
            End();
        }
    }
}
