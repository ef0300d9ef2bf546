using System.Text;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Links;

/// <summary>The first exchange on a link. It finds out whether the server is Holdfast, and needs no password.</summary>
internal static class Greeting
{
    /// <summary>
    /// Redis and Holdfast 0.3.0 refuse <c>HELLO PROXY</c> with the same words. Both quote this unknown option in their error, but only
    /// Holdfast replaces its control character. Any command that names the server needs a login, and its refusal would alert the operator.
    /// </summary>
    private static readonly Arguments s_unknownOption = Arguments.Of("HELLO", "2", "holdfast\u0001");

    /// <summary>Returns <see cref="InstanceReport.Process"/>.</summary>
    /// <exception cref="HandshakeException">The server is no instance, or does not take the link.</exception>
    public static async Task<string> ExchangeAsync(Link link, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(link, ProxyProtocol.Hello(link.Name), cancellationToken);
        if (ReplyScanner.StringIn(reply) is { IsEmpty: false } process)
        {
            return Encoding.ASCII.GetString(process.Span);
        }

        var answer = UnknownCommands.Printable(reply.Span[1..^2], longest: 100);
        var mayBeOldRelease = answer.StartsWith("ERR Protocol version", StringComparison.Ordinal);
        if (mayBeOldRelease && (await AskAsync(link, s_unknownOption, cancellationToken)).Span.EndsWith("'holdfast_'\r\n"u8))
        {
            return "";
        }

        // An instance replies LOADING while it opens its store.
        throw new HandshakeException($"it answers '{answer}'")
        {
            IsOtherServer = !answer.StartsWith("LOADING", StringComparison.Ordinal),
        };
    }

    private static async Task<ReadOnlyMemory<byte>> AskAsync(Link link, Arguments command, CancellationToken cancellationToken)
    {
        try
        {
            return await link.AskAsync(command, cancellationToken);
        }
        catch (IOException ended)
        {
            throw new HandshakeException(ended.Message, ended);
        }
    }
}
