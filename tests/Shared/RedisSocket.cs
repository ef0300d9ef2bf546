using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Holdfast.Testing;

/// <summary>A connection that sends Redis commands, or any other bytes, and returns replies as they were on the wire. A char is a byte.</summary>
internal sealed class RedisSocket : IAsyncDisposable
{
    private readonly byte[] _received = new byte[64 * 1024];
    private readonly Stream _stream;
    private int _next;
    private int _end;

    public RedisSocket(Stream stream) => _stream = stream;

    /// <param name="address">With the scheme <c>unix</c>, a path.</param>
    public static async Task<RedisSocket> ConnectAsync(Uri address)
    {
        var isUnix = address.Scheme == "unix";
        Socket socket = isUnix ? new(AddressFamily.Unix, SocketType.Stream, default) : new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await (isUnix ? socket.ConnectAsync(new UnixDomainSocketEndPoint(address.LocalPath)) : socket.ConnectAsync(address.Host, address.Port));
            return new(new NetworkStream(socket, ownsSocket: true));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>A command as clients send it.</summary>
    public static string Encode(params string[] arguments) =>
        $"*{arguments.Length}\r\n{string.Concat(arguments.Select(argument => $"${argument.Length}\r\n{argument}\r\n"))}";

    /// <summary>Sends a command and returns its reply.</summary>
    public async Task<string> AskAsync(params string[] arguments)
    {
        await SendAsync(Encode(arguments));
        return await ReadReplyAsync();
    }

    public async Task SendAsync(string bytes) => await _stream.WriteAsync(Encoding.Latin1.GetBytes(bytes));

    public async Task<string> ReadReplyAsync()
    {
        var line = await ReadAsync(text => text.Length > 2 && text[^1] == '\n');
        var length = line[0] is '$' or '=' or '*' or '%' or '~' or '>' ? int.Parse(line.AsSpan(1), NumberStyles.AllowLeadingSign | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture) : -1;
        if (line[0] is '$' or '=' && length >= 0)
        {
            return line + await ReadAsync(text => text.Length == length + 2);
        }

        StringBuilder reply = new(line);
        for (var item = 0; item < length * (line[0] == '%' ? 2 : 1); item++)
        {
            reply.Append(await ReadReplyAsync());
        }

        return reply.ToString();
    }

    /// <summary>Whether the server closed the connection without sending anything more.</summary>
    public async Task<bool> IsClosedAsync()
    {
        try
        {
            return _next == _end && await _stream.ReadAsync(_received).AsTask().WithinLimitAsync() == 0;
        }
        catch (IOException)
        {
            return true; // reset, because it closed before it had read everything
        }
    }

    public void FinishSending() => ((NetworkStream)_stream).Socket.Shutdown(SocketShutdown.Send);

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private async Task<string> ReadAsync(Func<StringBuilder, bool> isComplete)
    {
        StringBuilder text = new();
        while (!isComplete(text))
        {
            if (_next == _end)
            {
                (_next, _end) = (0, await _stream.ReadAsync(_received).AsTask().WithinLimitAsync());
                if (_end == 0)
                {
                    throw new EndOfStreamException($"The server closed the connection after '{text}'.");
                }
            }

            text.Append((char)_received[_next++]);
        }

        return text.ToString();
    }
}
