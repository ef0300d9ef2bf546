using System.Net.Sockets;
using System.Threading.Tasks.Sources;

namespace Holdfast.Protocols.Resp.Connections.Receiving;

/// <summary>A socket's stream whose reads wait for a <see cref="ReceiveLoop"/>. It takes one read at a time, and only asynchronous calls.</summary>
/// <remarks>As with any socket, a read into an empty buffer waits for input. TLS does that.</remarks>
internal sealed class PolledStream : NetworkStream, IValueTaskSource<int>
{
    private readonly Lock _lock = new();
    private readonly Action _closed;
    private bool _isWaiting;
    private bool _hasNewInput;
    private bool _hasBoundary;

    // The present read. One thread at a time uses these fields: the reader, or the thread that ends the wait.
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte> _buffer;
    private CancellationToken _cancellation;
    private CancellationTokenRegistration _registration;

    /// <summary>Whether the last read has filled its buffer. Only a buffer with room left shows that the socket is empty.</summary>
    private bool _mayHaveMore = true;

    public PolledStream(Socket socket, Action closed)
        : base(socket, ownsSocket: true)
    {
        (socket.Blocking, _closed) = (false, closed);

        // On a Unix socket, a receive stops behind a passed descriptor, and epoll does not report that.
        _hasBoundary = socket.AddressFamily == AddressFamily.Unix;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _read.Reset();
        (_buffer, _cancellation) = (buffer, cancellationToken);
        _registration = cancellationToken.UnsafeRegister(
            static stream => ((PolledStream)stream!).Interrupt(hasBoundary: false),
            this
        );
        lock (_lock)
        {
            _hasNewInput |= _mayHaveMore || _hasBoundary;
        }

        ValueTask<int> read = new(this, _read.Version);
        ContinueRead();
        return read;
    }

    /// <summary>Lets a waiting read try again, and continues its caller on this thread. A call without new input does no harm.</summary>
    /// <param name="hasBoundary"><see cref="Storage.Systems.SocketInput.HasBoundary"/>. From then on, each read tries a receive first.</param>
    public void NoteInput(bool hasBoundary)
    {
        bool wasWaiting;
        lock (_lock)
        {
            (wasWaiting, _isWaiting, _hasNewInput) = (_isWaiting, false, true);
            _hasBoundary |= hasBoundary;
        }

        if (wasWaiting)
        {
            ContinueRead();
        }
    }

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    ) => _read.OnCompleted(continuation, state, token, flags);

    /// <summary>A waiting read fails. Closing only the socket would not end it, because epoll forgets a closed socket.</summary>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (disposing)
        {
            _closed();
            Interrupt(hasBoundary: true);
        }
    }

    /// <summary>The reader must not continue on the thread that cancels or closes, which may hold a lock.</summary>
    private void Interrupt(bool hasBoundary) =>
        ThreadPool.UnsafeQueueUserWorkItem(
            static work => work.Stream.NoteInput(work.HasBoundary),
            (Stream: this, HasBoundary: hasBoundary),
            preferLocal: false
        );

    private void ContinueRead()
    {
        int? count = null;
        try
        {
            while (count is null)
            {
                if (TryBeginWait())
                {
                    return;
                }

                count = _buffer.IsEmpty ? 0 : Receive();
            }
        }
        catch (Exception failure)
        {
            _registration.Unregister();
            _read.SetException(failure);
            return;
        }

        _mayHaveMore = count == _buffer.Length;
        _registration.Unregister();
        _read.SetResult(count.Value);
    }

    /// <summary>Returns false if the caller must try a receive. Input that arrives from now on causes another one.</summary>
    private bool TryBeginWait()
    {
        lock (_lock)
        {
            _cancellation.ThrowIfCancellationRequested();
            _isWaiting = !_hasNewInput;
            _hasNewInput = false;
            return _isWaiting;
        }
    }

    /// <summary>Returns null if nothing has arrived.</summary>
    private int? Receive()
    {
        var count = Socket.Receive(_buffer.Span, SocketFlags.None, out var error);
        return error switch
        {
            SocketError.Success => count,
            SocketError.WouldBlock => null,
            _ => throw new IOException("The connection has failed.", new SocketException((int)error)),
        };
    }
}
