using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Limiting;
using Holdfast.Protocols.Resp;
using Holdfast.Protocols.Resp.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Holdfast.Hosting;

/// <summary>A connection that Kestrel counts and stops, but does not read.</summary>
internal sealed class BareConnection : DefaultConnectionContext
{
    private static readonly TimeSpan s_handshakePatience = TimeSpan.FromSeconds(10);
    private static long s_lastId;

    private volatile NetworkStream? _plain;

    public BareConnection(Socket socket)
        : base(Interlocked.Increment(ref s_lastId).ToString(CultureInfo.InvariantCulture))
    {
        Socket = socket;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
    }

    public Socket Socket { get; }

    /// <inheritdoc cref="ClientWire.HasWaitedForStart"/>
    public bool HasWaitedForStart { get; init; }

    /// <summary>Opens the stream, with TLS if there is a certificate, and serves the client.</summary>
    /// <param name="links">Null if the listener takes no trunks.</param>
    public static ConnectionDelegate OpenStream(
        Func<ClientConnection, Task> serve,
        ServerCertificate? certificate,
        TimeProvider time,
        TrunkedLinks? links = null
    ) =>
        async connection =>
        {
            var bare = (BareConnection)connection;
            await using var plain = bare.OpenPlainStream();
            await using var secure = certificate is null ? null : new SslStream(plain);
            if (secure is null || await TryHandshakeAsync(secure, certificate!, time))
            {
                await ClientConnection.RunAsync(bare.WireOf((Stream?)secure ?? plain, links is not null), time, async client =>
                {
                    bare.Features.Get<ConnectionLogin>()?.IsComplete = () => client.IsLoggedIn;
                    await serve(client);
                    await (client.IsTrunk ? links!.ServeAsync(client) : Task.CompletedTask);
                });
            }
        };

    public override void Abort(ConnectionAbortedException abortReason)
    {
        // The stream alone would still deliver what a slow client has not read. But only the stream ends a waiting read.
        Socket.Dispose();
        _plain?.Dispose();
    }

    public override ValueTask DisposeAsync()
    {
        Socket.Dispose();
        return base.DisposeAsync();
    }

    private ClientWire WireOf(Stream stream, bool mayBecomeTrunk)
    {
        var stopping = Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        return new(stream, () => ClientSockets.HasClosed(Socket), Abort, stopping)
        {
            Socket = Socket,
            Certificate = (stream as SslStream)?.RemoteCertificate as X509Certificate2,
            MayBecomeTrunk = mayBecomeTrunk,
            HasWaitedForStart = HasWaitedForStart,
            Remote = RemoteEndPoint,
            Local = LocalEndPoint,
        };
    }

    private NetworkStream OpenPlainStream() => _plain = SocketThreading.OpenRedisStream(Socket);

    private static async Task<bool> TryHandshakeAsync(SslStream stream, ServerCertificate certificate, TimeProvider time)
    {
        using CancellationTokenSource patience = new(s_handshakePatience, time);
        try
        {
            await stream.AuthenticateAsServerAsync(certificate.Options, patience.Token);
            return true;
        }
        catch (Exception failed)
            when (failed is AuthenticationException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            return false; // the client has the reason
        }
    }
}
