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
