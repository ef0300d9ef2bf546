using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Resp.Connections;
using Holdfast.Resp.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>The replies on their way to one client. Small ones leave together.</summary>
internal sealed class ClientOutput(ClientConnection connection)
{
    private readonly OutputBuffer _output = connection.Output;

    public ClientConnection Connection => connection;

    public bool IsLarge => _output.Bytes.Length > BufferBudget.ExemptBytes;

    /// <summary>Adds a reply as the instance has sent it.</summary>
    public void Add(ReadOnlySpan<byte> reply)
    {
        reply.CopyTo(_output.GetSpan(reply.Length));
        _output.Advance(reply.Length);
    }

    /// <summary>Adds the reply to a command, and unwraps its confirmations.</summary>
    /// <param name="queued">The client's open transaction; null for none.</param>
    public void Add(Request request, ReadOnlyMemory<byte> reply, IReadOnlyList<Request>? queued)
    {
        var (isWrapped, hasWrapped) = (
            Subscribed.IsWrapped(request, reply.Span),
            request.Name == "EXEC" && reply.Span[0] == '*' && queued?.Any(ClientState.MayChangeConnection) is true
        );
        var headerBytes = isWrapped || hasWrapped ? reply.Span.IndexOf((byte)'\n') + 1 : 0;
        if (!hasWrapped)
        {
            Add(reply.Span[headerBytes..]);
            return;
        }

        Add(reply.Span[..headerBytes]);
        foreach (var (command, item) in queued!.Zip(ReplyScanner.ItemsOf(reply)))
        {
            Add(command, item, queued: null);
        }
    }

    /// <summary>Adds a message for a subscriber. An instance sends each as a push message.</summary>
    public void AddMessage(ReadOnlySpan<byte> push, bool isResp3)
    {
        Add(isResp3 ? ">"u8 : "*"u8);
        Add(push[1..]);
    }

    public void Add(in Reply reply, bool isResp3) => new RespWriter(_output, isResp3).Write(reply);

    /// <inheritdoc cref="ClientConnection.Push"/>
    public void Push() => connection.Push();

    /// <inheritdoc cref="ClientConnection.SendAsync"/>
    public ValueTask SendAsync() => connection.SendAsync();
}
