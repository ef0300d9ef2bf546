using System.Threading.Tasks.Sources;
using Holdfast.Storage;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>An auto-reset event for one waiter, which allocates nothing. Any thread may set it.</summary>
internal sealed class Signal : IValueTaskSource
{
    private ManualResetValueTaskSourceCore<bool> _source;
    private State _state;

    private enum State
    {
        Clear,
        Awaited,
        Set,
    }

    /// <summary>The waiter must check its condition afterwards, because the signal can be an old one.</summary>
    public ValueTask WaitAsync()
    {
        Invariant.Check(_state != State.Awaited);
        _source.Reset();
        if (Interlocked.CompareExchange(ref _state, State.Awaited, State.Clear) == State.Clear)
        {
            return new(this, _source.Version);
        }

        Interlocked.Exchange(ref _state, State.Clear);
        return default;
    }

    /// <param name="inline">True to continue the waiter on this thread, which must hold no lock.</param>
    public void Set(bool inline = false)
    {
        if (Interlocked.Exchange(ref _state, State.Set) == State.Awaited)
        {
            Interlocked.Exchange(ref _state, State.Clear);
            _source.RunContinuationsAsynchronously = !inline;
            _source.SetResult(true);
        }
    }

    void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    ) => _source.OnCompleted(continuation, state, token, flags);
}
