namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>One end of a TCP connection in virtual time. Bytes that arrive at a closed end reset the other, and that loses its unread ones.</summary>
internal sealed class SimulatedStream : Stream
{
    private readonly Cable _cable;
    private readonly Queue<byte> _unread = [];
    private SimulatedStream _peer = null!;
    private TaskCompletionSource? _reader;
    private TaskCompletionSource? _writer;
    private bool _isReset;

    private SimulatedStream(Cable cable) => _cable = cable;

    /// <summary>Changes the bytes of each write.</summary>
    public Func<byte[], byte[]> Rewrite { get; set; } = bytes => bytes;

    /// <summary>Whether a firewall drops all that this end sends.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>Whether its buffer has no room. A write of the other end then waits for room, or until that end is closed.</summary>
    public bool IsFull
    {
        get;
        set
        {
            field = value;
            _peer._writer?.TrySetResult();
        }
    }

    /// <summary>Whether the other end has read all that has arrived there.</summary>
    public bool IsDrained => _peer._unread.Count == 0;

    public bool IsClosed { get; private set; }

    public bool HasPeerClosed { get; private set; }

    public bool HasInput => _unread.Count > 0 || HasPeerClosed || IsClosed;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public static (SimulatedStream Near, SimulatedStream Far) Connect(Cable cable)
    {
        var (near, far) = (new SimulatedStream(cable), new SimulatedStream(cable));
        (near._peer, far._peer) = (far, near);
        return (near, far);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!HasInput)
        {
            var reader = _reader = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var cancelling = cancellationToken.Register(() => reader.TrySetCanceled(cancellationToken));
            await reader.Task;
        }

        ThrowIfBroken();
        var count = Math.Min(buffer.Length, _unread.Count);
        for (var index = 0; index < count; index++)
        {
            buffer.Span[index] = _unread.Dequeue();
        }

        return count;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_peer.IsFull && !IsClosed)
        {
            await (_writer = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        ThrowIfBroken();
        var bytes = Rewrite(buffer.ToArray());
        if (!IsForgotten)
        {
            _cable.Send(() => _peer.Receive(bytes));
        }
    }

    public override async Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken)
    {
        var buffer = new byte[bufferSize];
        while (await ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            await destination.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
        }
    }

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (!IsClosed)
        {
            IsClosed = true;
            _writer?.TrySetResult();
            _reader?.TrySetResult();
            var resets = _unread.Count > 0;
            _cable.Send(() => _peer.End(resets));
        }

        base.Dispose(disposing);
    }

    private void Receive(byte[] bytes)
    {
        if (IsClosed)
        {
            _cable.Send(() => _peer.End(isReset: true));
            return;
        }

        Array.ForEach(bytes, _unread.Enqueue);
        _reader?.TrySetResult();
    }

    private void End(bool isReset)
    {
        (HasPeerClosed, _isReset) = (true, _isReset || isReset);
        _reader?.TrySetResult();
    }

    private void ThrowIfBroken()
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        if (_isReset)
        {
            throw new IOException("Connection reset by peer");
        }
    }
}
