using System.Text;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Links;

/// <summary>The first exchange on a link. It finds out whether the server is Holdfast, and needs no password.</summary>
internal static class Greeting
{
    /// <summary>Returns <see cref="InstanceReport.Process"/>.</summary>
    /// <exception cref="HandshakeException">The server is no instance, or does not take the link.</exception>
    public static async Task<string> ExchangeAsync(Link link, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(link, ProxyProtocol.Hello(link.Name), cancellationToken);
        if (ReplyScanner.StringIn(reply) is { IsEmpty: false } process)
        {
            return Encoding.ASCII.GetString(process.Span);
        }

        // An instance replies LOADING while it opens its store.
        var answer = UnknownCommands.Printable(reply.Span[1..^2], longest: 100);
        throw new HandshakeException($"it answers '{answer}'")
        {
            IsOtherServer = !answer.StartsWith("LOADING", StringComparison.Ordinal),
        };
    }

    /// <summary>Turns a new connection into a trunk. The instance sends nothing behind its reply until a link has opened.</summary>
    /// <exception cref="IOException">The server does not agree.</exception>
    public static async Task AskForTrunkAsync(Stream stream, CancellationToken cancellationToken)
    {
        var reply = new byte["+OK\r\n".Length];
        await stream.WriteAsync("*2\r\n$5\r\nPROXY\r\n$5\r\nTRUNK\r\n"u8.ToArray(), cancellationToken);
        await stream.ReadExactlyAsync(reply, cancellationToken);
        if (!reply.SequenceEqual("+OK\r\n"u8))
        {
            throw new HandshakeException("it takes no trunk");
        }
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
