using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>A DEL or UNLINK whose client has hung up in an outage. The proxy sends it later, with that client's login and database.</summary>
/// <param name="command">A copy that nobody else uses.</param>
internal sealed class LeftDelete(ProxyServices services, Handshake handshake, Arguments command)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    public long Bytes => command.Size + handshake.ToCommands().Sum(step => step.Size);

    /// <summary>Returns false if no instance could run it. If an instance refuses the login or the command, no attempt would help.</summary>
    public async Task<bool> TryRunAsync(CancellationToken stopping)
    {
        if (services.Pool.Choose(one => one.CanWrite) is not { } instance)
        {
            return false;
        }

        using CancellationTokenSource timeout = new(s_timeout, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        Link? link = null;
        var isReusable = false;
        try
        {
            link = await instance.Links.TakeAsync(either.Token);
            if (!await link.TryRestoreAsync(handshake, queued: null, services.Scripts, subscribed: null, either.Token))
            {
                return true;
            }

            isReusable = !(await link.AskAsync(command, either.Token)).Span.StartsWith("-LOADING"u8);
            return isReusable;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return false;
        }
        finally
        {
            if (link is not null)
            {
                instance.Links.Release(link, isReusable, needsReset: true);
            }
        }
    }
}
