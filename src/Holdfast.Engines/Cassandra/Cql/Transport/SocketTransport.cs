using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Cassandra.Cql.Transport;

/// <summary>Connections over TCP, with TLS where it is configured.</summary>
internal sealed class SocketTransport : ITransport
{
    private readonly TlsClient? _tls;
    private readonly TimeProvider _time;

    /// <exception cref="System.Security.Cryptography.CryptographicException">A PEM file cannot be read.</exception>
    public SocketTransport(CqlTlsOptions? tls, TimeProvider time)
    {
        _tls = tls is null ? null : new TlsClient(tls);
        _time = time;
    }

    /// <inheritdoc cref="CqlCluster.ReloadCertificates"/>
    public void ReloadCertificates() => _tls?.Reload();

    public ITransportConnection Connect(IPEndPoint endpoint, ITransportHandler handler, TimeSpan timeout)
    {
        SocketConnection connection = new(endpoint, handler, _tls);
        _ = Task.Run(() => connection.RunAsync(timeout, _time)); // never fails
        return connection;
    }
}

/// <summary>One TCP connection: a loop that receives, and at most one sender at a time.</summary>
[SuppressMessage("Design", "CA1001", Justification = "RunAsync disposes of the socket. The semaphore has no wait handle.")]
internal sealed class SocketConnection(IPEndPoint endpoint, ITransportHandler handler, TlsClient? tls) : ITransportConnection
{
    private static readonly TimeSpan UnacknowledgedLimit = TimeSpan.FromSeconds(10);

    /// <summary>After so many sends, the thread pool goes on, because the calling thread has other work.</summary>
    private const int SendsAtOnce = 16;

    private readonly CqlOutput _output = new();

    /// <summary>Held by the sender, and while the connection is not open.</summary>
    private readonly SemaphoreSlim _sending = new(0, 1);

    private Socket? _socket;
    private SslStream? _secure;
    private string? _closeReason;
    private int _mustFlush;

    public void Flush()
    {
        // If another thread is sending, it looks at this flag after it has released the semaphore.
        Interlocked.Exchange(ref _mustFlush, 1);
        TrySend();
    }

    public void Close(string reason)
    {
        if (Interlocked.CompareExchange(ref _closeReason, reason, null) is null)
        {
            _socket?.Dispose(); // ends whatever waits for the socket
        }
    }

    /// <summary>Connects and receives until the connection ends. Never fails.</summary>
    public async Task RunAsync(TimeSpan timeout, TimeProvider time)
    {
        bool isOpen = false;
        try
        {
            await ConnectAsync(timeout, time);
            handler.Opened();
            isOpen = true;
            _sending.Release();
            TrySend();
            Close(await ReceiveAsync());
        }
        catch (Exception failure) // also a bug in the handler: its requests must learn that the connection is over
        {
            Close(Describe(failure));
        }

        // The thread that called Close may hold a lock that the handler needs.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (isOpen)
        {
            await _sending.WaitAsync(); // never released, so nothing is sent any more
        }

        _output.Free();
        if (_secure is { } secure)
        {
            await secure.DisposeAsync();
        }

        _socket?.Dispose();
        handler.Closed(_closeReason!);
    }

    private async Task ConnectAsync(TimeSpan timeout, TimeProvider time)
    {
        using CancellationTokenSource limit = new(timeout, time);
        string step = "TCP connection";
        try
        {
            Socket socket = MakeSocket(endpoint.AddressFamily);
            Interlocked.Exchange(ref _socket, socket);
            ObjectDisposedException.ThrowIf(_closeReason is not null, this); // Close may have come before the socket
            await socket.ConnectAsync(endpoint, limit.Token);
            if (tls is not null)
            {
                step = "TLS handshake";
                _secure = new SslStream(new NetworkStream(socket, ownsSocket: false));
                await _secure.AuthenticateAsClientAsync(tls.For(endpoint), limit.Token);
            }
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            throw new IOException($"no {step} within {timeout.TotalSeconds:0.#} s");
        }
    }

    /// <summary>A socket that sends at once and notices when the other machine is gone.</summary>
    internal static Socket MakeSocket(AddressFamily family)
    {
        Socket socket = new(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
        Platform.Current.LimitKeepAliveProbes(socket, 3);
        Platform.Current.LimitUnacknowledgedTime(socket, UnacknowledgedLimit);
        return socket;
    }

    private async Task<string> ReceiveAsync()
    {
        while (true)
        {
            Memory<byte> memory = handler.ReceiveMemory();
            int count = _secure is null ? await _socket!.ReceiveAsync(memory, SocketFlags.None) : await _secure.ReadAsync(memory);
            if (count == 0)
            {
                return "the host closed the connection";
            }

            handler.Received(count);
        }
    }

    private void TrySend()
    {
        if (_sending.Wait(0))
        {
            _ = SendAsync();
        }
    }

    /// <summary>Sends until there is no output. The caller holds the semaphore, and this releases it.</summary>
    private async Task SendAsync()
    {
        for (int sends = 1; ; sends++)
        {
            try
            {
                Interlocked.Exchange(ref _mustFlush, 0);
                if (_closeReason is null && handler.TakeOutput(_output))
                {
                    await SendOutputAsync();
                    _output.Clear();
                }
            }
            catch (Exception failure) // the output is lost, so the connection must end
            {
                Close(Describe(failure));
            }

            _sending.Release();
            Interlocked.MemoryBarrier(); // see Flush
            if (_mustFlush == 0 || !_sending.Wait(0))
            {
                return;
            }

            if (sends % SendsAtOnce == 0)
            {
                await Task.Yield();
            }
        }
    }

    private async ValueTask SendOutputAsync()
    {
        ReadOnlyMemory<byte> left = _output.Written;
        if (_secure is not null)
        {
            await _secure.WriteAsync(left);
            return;
        }

        while (!left.IsEmpty)
        {
            left = left[await _socket!.SendAsync(left, SocketFlags.None)..];
        }
    }

    /// <summary>Never quotes received bytes.</summary>
    private static string Describe(Exception failure) => failure switch
    {
        IOException { InnerException: SocketException inner } => Describe(inner),
        SocketException socket => socket.SocketErrorCode switch
        {
            SocketError.ConnectionRefused => "connection refused",
            SocketError.ConnectionReset => "connection reset by the host",
            SocketError.TimedOut => "the host does not acknowledge what is sent",
            SocketError.HostUnreachable or SocketError.NetworkUnreachable => "the host cannot be reached",
            _ => socket.Message,
        },
        AuthenticationException => $"TLS failed: {failure.InnerException?.Message ?? failure.Message}",
        ProtocolException or IOException => failure.Message,
        _ => $"a fault in this process: {failure.GetType().Name}",
    };
}
