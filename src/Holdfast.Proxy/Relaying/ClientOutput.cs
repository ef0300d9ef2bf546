using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>Gives what an instance has sent on a link the form that a client expects.</summary>
internal static class ClientOutput
{
    /// <summary>Writes the reply to a command, and unwraps its confirmations.</summary>
    /// <param name="queued">The client's open transaction; null for none.</param>
    public static void WriteReply(
        this OutputBuffer output,
        RelayedCommand request,
        ReadOnlyMemory<byte> reply,
        IReadOnlyList<RelayedCommand>? queued
    )
    {
        var (isWrapped, hasWrapped) = (
            Subscribed.IsWrapped(request, reply.Span),
            request.Name == "EXEC" && reply.Span[0] == '*' && queued?.Any(ClientState.MayChangeConnection) is true
        );
        var headerBytes = isWrapped || hasWrapped ? reply.Span.IndexOf((byte)'\n') + 1 : 0;
        if (!hasWrapped)
        {
            output.Add(reply.Span[headerBytes..]);
            return;
        }

        output.Add(reply.Span[..headerBytes]);
        foreach (var (command, item) in queued!.Zip(ReplyScanner.ItemsOf(reply)))
        {
            output.WriteReply(command, item, queued: null);
        }
    }

    /// <summary>Writes a message for a subscriber. An instance sends each as a push message.</summary>
    public static void WriteMessage(this OutputBuffer output, ReadOnlySpan<byte> push, bool isResp3)
    {
        output.Add(isResp3 ? ">"u8 : "*"u8);
        output.Add(push[1..]);
    }
}
