using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Hosting;

/// <summary>Listens on an address as soon as the process that is stopping has let go of it.</summary>
/// <param name="tryListen">Returns null while the address is in use.</param>
internal sealed class LateListener(EndPoint address, Func<ValueTask<IConnectionListener?>> tryListen, TimeProvider time)
    : IConnectionListener
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    private readonly TaskCompletionSource _unbound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IConnectionListener? _listener;

    public EndPoint EndPoint => address;

    /// <remarks>Kestrel makes one call at a time.</remarks>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (_listener is null && !_unbound.Task.IsCompleted)
        {
            await _unbound
                .Task.WaitAsync(s_interval, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            _listener = _unbound.Task.IsCompleted ? null : await tryListen();
        }

        return _unbound.Task.IsCompleted ? null : await _listener!.AcceptAsync(cancellationToken);
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _unbound.TrySetResult();
        return _listener?.UnbindAsync(cancellationToken) ?? default;
    }

    public ValueTask DisposeAsync()
    {
        _unbound.TrySetResult();
        return _listener?.DisposeAsync() ?? default;
    }
}
