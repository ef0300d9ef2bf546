using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Hosting;

/// <summary>Gives a <see cref="LateListener"/> to each address that is still in use.</summary>
/// <param name="late">For each such address, a function that tries to bind it, and returns true on success.</param>
internal sealed class LateSockets(
    IConnectionListenerFactory sockets,
    IReadOnlyDictionary<EndPoint, Func<bool>> late,
    TimeProvider time
) : IConnectionListenerFactory
{
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        late.TryGetValue(endpoint, out var tryBind)
            ? new(
                new LateListener(
                    endpoint,
                    async () => tryBind() ? await sockets.BindAsync(endpoint, CancellationToken.None) : null,
                    time
                )
            )
            : sockets.BindAsync(endpoint, cancellationToken);
}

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
