using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>Opens the stream of a <see cref="RespClient"/>, over TCP or a Unix socket.</summary>
public static class Dialer
{
    /// <summary>Returns a stream, and the socket that it owns.</summary>
    /// <param name="tls">Null without TLS.</param>
    /// <param name="open">Returns a stream that owns the connected socket. Null for .NET's usual one.</param>
    /// <exception cref="IOException">The server cannot be reached, or TLS has failed with a <see cref="HandshakeException"/>.</exception>
    public static async Task<(Stream Stream, Socket Socket)> ConnectAsync(
        EndPoint server,
        SslClientAuthenticationOptions? tls,
        int keepAliveSeconds,
        CancellationToken cancellationToken,
        Func<Socket, NetworkStream>? open = null
    )
    {
        Socket? socket = null;
        SslStream? secure = null;
        try
        {
            socket = server switch
            {
                UnixDomainSocketEndPoint => new(AddressFamily.Unix, SocketType.Stream, default),
                IPEndPoint => new(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true },
                _ => new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true },
            };
            await (
                open is null
                    ? socket.ConnectAsync(server, cancellationToken)
                    : ConnectUnwatchedAsync(socket, server, cancellationToken)
            );
            ClientSockets.KeepAlive(socket, keepAliveSeconds);
            var plain = open?.Invoke(socket) ?? new(socket, ownsSocket: true);
            if (tls is null)
            {
                return (plain, socket);
            }

            secure = new(plain);
            await secure.AuthenticateAsClientAsync(tls, cancellationToken);
            return (secure, socket);
        }
        catch (Exception failure)
        {
            await (secure?.DisposeAsync() ?? default);
            socket?.Dispose();
            if (failure is SocketException or AuthenticationException or IOException)
            {
                // The inner failure says why a handshake has failed, such as a certificate that was not accepted.
                throw secure is null
                    ? new IOException(failure.Message, failure)
                    : new HandshakeException((failure.InnerException ?? failure).Message, failure);
            }

            throw;
        }
    }

    /// <summary>After an asynchronous connect, .NET's socket thread would wake up for each input, although another thread reads it.</summary>
    private static async ValueTask ConnectUnwatchedAsync(Socket socket, EndPoint server, CancellationToken cancellationToken) =>
        await Task
            .Factory.StartNew(
                () => socket.Connect(server),
                cancellationToken,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            )
            .WaitAsync(cancellationToken);
}
