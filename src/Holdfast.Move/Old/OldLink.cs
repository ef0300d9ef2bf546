using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Holdfast.Messaging;
using Holdfast.Redis;
using Holdfast.Redis.Protocol;

namespace Holdfast.Move.Old;

/// <summary>
/// A plain connection to the old store, for what <see cref="OldConnection"/> cannot do: its library keeps no order between channels, and
/// queues messages without a limit. One thread may read while another writes.
/// </summary>
internal sealed class OldLink(Stream stream) : IDisposable
{
    private const int KeepAliveSeconds = 5;

    private readonly InputBuffer _received = new();
    private int _consumed;

    /// <summary>Connects and logs in.</summary>
    /// <exception cref="IOException">That has failed.</exception>
    public static async Task<OldLink> OpenAsync(EndPoint server, OldLogin login, CancellationToken cancellationToken)
    {
        OldLink link = new(await ConnectAsync(server, login, cancellationToken));
        try
        {
            if (login.ReadPassword() is { } password)
            {
                string[] words = login.User is null ? ["AUTH", password] : ["AUTH", login.User, password];
                await link.AskAsync(words, cancellationToken);
            }

            return link;
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="ReadAsync"/>
    public async Task<ReadOnlyMemory<byte>> AskAsync(string[] words, CancellationToken cancellationToken)
    {
        await WriteAsync([new([.. words.Select(word => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(word))])], cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    /// <summary>Returns null if the store does not have the setting.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task<string?> ReadSettingAsync(string name, CancellationToken cancellationToken) =>
        ReplyScanner.ItemsOf(await AskAsync(["CONFIG", "GET", name], cancellationToken)) is [_, var value]
            ? Encoding.UTF8.GetString(ReplyScanner.StringIn(value).GetValueOrDefault().Span)
            : null;

    /// <exception cref="IOException">The link has ended.</exception>
    public async Task WriteAsync(IEnumerable<Arguments> commands, CancellationToken cancellationToken)
    {
        using OutputBuffer output = new();
        foreach (var command in commands)
        {
            new RespWriter(output, isResp3: false).Write(Reply.Strings(command.From(0)));
        }

        await stream.WriteAsync(output.Bytes, cancellationToken);
    }

    /// <summary>Returns the next reply or message. It is valid until the next read.</summary>
    /// <exception cref="IOException">The link has ended, or the reply is an error.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CancellationToken cancellationToken)
    {
        ReplyScanner scanner = default;
        int length;
        while ((length = scanner.Scan(_received.Bytes.Span[_consumed..])) == 0)
        {
            _received.Keep(_received.Bytes.Length - _consumed);
            _consumed = 0;
            var count =
                _received.Bytes.Length < Subscriber.MaxQueuedBytes
                    ? await stream.ReadAsync(_received.Room, cancellationToken)
                    : throw new IOException("it has sent a message that is too large");
            _received.Advance(count > 0 ? count : throw new IOException("it has closed the connection"));
        }

        var reply = _received.Bytes.Slice(_consumed, length);
        _consumed += length;

        // Only the code, because the rest of an error can name a channel.
        return reply.Span[0] == '-'
            ? throw new RefusedException(Encoding.Latin1.GetString(reply.Span[1..reply.Span.IndexOfAny(" \r"u8)]))
            : reply;
    }

    /// <remarks>The buffer is left to the garbage collector, because a read may still use it.</remarks>
    public void Dispose() => stream.Dispose();

    private static async Task<Stream> ConnectAsync(EndPoint server, OldLogin login, CancellationToken cancellationToken)
    {
        Socket socket =
            server is UnixDomainSocketEndPoint
                ? new(AddressFamily.Unix, SocketType.Stream, default)
                : new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (server is not UnixDomainSocketEndPoint)
            {
                ClientSockets.KeepAlive(socket, KeepAliveSeconds);
            }

            await socket.ConnectAsync(server, cancellationToken);
            NetworkStream plain = new(socket, ownsSocket: true);
            if (login.Tls is null)
            {
                return plain;
            }

            SslStream secure = new(plain);
            var host = server is DnsEndPoint named ? named.Host : ((IPEndPoint)server).Address.ToString();
            await secure.AuthenticateAsClientAsync(login.Tls.OptionsFor(host), cancellationToken);
            return secure;
        }
        catch (Exception failure)
        {
            socket.Dispose();
            if (failure is SocketException or AuthenticationException)
            {
                throw new IOException(failure.Message, failure);
            }

            throw;
        }
    }

    /// <summary>The old store has answered with an error, so another attempt would not help.</summary>
    internal sealed class RefusedException(string code) : IOException($"it has answered with the error {code}");
}
