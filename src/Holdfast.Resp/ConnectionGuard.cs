using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis;

/// <summary>Keeps one connection within the budget, and ends it if its client is too slow. An instance and a proxy have the same rules.</summary>
/// <param name="abort">Ends the connection. Any thread may call it.</param>
/// <param name="report">Tells the operator, with the client's address. Any thread may call it.</param>
internal sealed class ConnectionGuard(
    Limits limits,
    TimeProvider time,
    Action abort,
    Action<Refusal> report,
    Func<bool> isLoggedIn
) : IDisposable
{
    /// <summary>A value of <see cref="BufferBudget.ExemptBytes"/> with its key, options and lengths.</summary>
    private const int ExemptCommandBytes = BufferBudget.ExemptBytes + (4 * 1024);

    /// <summary>A command lies in one array, however large the budget is.</summary>
    private const int MaxCommandBytes = 1024 * 1024 * 1024;

    private static readonly TimeSpan s_loginTimeout = TimeSpan.FromSeconds(10);

    private static readonly Refusal s_tooSlow = new(
        RefusalKind.Limit,
        "a client was disconnected, because it had stopped reading its replies or messages, or had stopped within a large command",
        "Find out why that program or its network hangs."
    );

    private long _reserved;
    private ITimer? _slowInput;
    private ITimer? _login;

    /// <summary>Ends the connection unless its client logs in soon. Otherwise strangers could hold all connections for ever.</summary>
    /// <param name="isHeldUp">Whether the client waits for a reply, which may be that of its login.</param>
    public void AwaitLogin(Func<bool>? isHeldUp = null)
    {
        _login = isLoggedIn() ? null : time.CreateTimer(Check, null, s_loginTimeout, Timeout.InfiniteTimeSpan);

        void Check(object? state)
        {
            if (isLoggedIn())
            {
                return;
            }

            if (isHeldUp?.Invoke() is true)
            {
                _login!.Change(s_loginTimeout, Timeout.InfiniteTimeSpan);
            }
            else
            {
                abort();
            }
        }
    }

    /// <summary>Counts an incomplete command in the budget, or lets the reader skip it. Returns what it has come to.</summary>
    public RespResult KeepOrDrop(RespReader reader, ref ReadOnlyMemory<byte> unread)
    {
        if (TryReserve(unread.Length + reader.OverheadBytes))
        {
            return RespResult.Incomplete;
        }

        var result = reader.Drop(ref unread);
        TryReserve(0);
        return result;
    }

    /// <summary>Says that a command has arrived whole.</summary>
    public void EndInput()
    {
        _slowInput?.Dispose();
        _slowInput = null;
    }

    /// <summary>Ends the connection after the time that the slowest client may take for the largest value.</summary>
    public ITimer AbortIfSlow() =>
        time.CreateTimer(
            static guard => ((ConnectionGuard)guard!).AbortAsSlow(),
            this,
            BufferBudget.SlowClientGrace
                + TimeSpan.FromSeconds(limits.CommandValueBytes.Most / BufferBudget.SlowestBytesPerSecond),
            Timeout.InfiniteTimeSpan
        );

    public void Dispose()
    {
        _slowInput?.Dispose();
        _login?.Dispose();
        limits.Buffers.Release(_reserved);
    }

    /// <summary>Returns false when there is no room, or before the login.</summary>
    private bool TryReserve(long bytes)
    {
        var most = isLoggedIn() ? MaxCommandBytes : ExemptCommandBytes;
        if (bytes > most || !limits.Buffers.TryCover(ref _reserved, bytes, ExemptCommandBytes))
        {
            return false;
        }

        if (_reserved == 0)
        {
            EndInput();
        }
        else
        {
            _slowInput ??= AbortIfSlow();
        }

        return true;
    }

    private void AbortAsSlow()
    {
        report(s_tooSlow);
        abort();
    }
}
