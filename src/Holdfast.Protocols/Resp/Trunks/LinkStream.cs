using System.Threading.Tasks.Sources;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Trunks;

/// <summary>One link on a <see cref="Trunk"/>. It behaves as the stream of a socket, with one read and one write at a time.</summary>
/// <remarks>It takes only asynchronous calls, and no cancellation: to dispose of it ends all waits. A read of no bytes waits for input.</remarks>
public sealed class LinkStream : Stream, IValueTaskSource<int>
{
    /// <summary>One side may always send so much before the other side's reader has taken it. More needs the <see cref="Overdraft"/>.</summary>
    public const int WindowBytes = 64 * 1024;

    /// <summary>Other links get their turn between two frames.</summary>
    private const int MaxFrameBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly Trunk _trunk;
    private readonly OutputBuffer _received = new();

    /// <summary>The bytes at the start of <see cref="_received"/> that the reader has taken.</summary>
    private int _taken;

    /// <summary>The bytes that have arrived since the last credit.</summary>
    private int _uncredited;

    /// <summary>What is left of the window. Below zero, it is the link's part of the overdraft.</summary>
    private int _credit = WindowBytes;

    private TaskCompletionSource? _gotCredit;
    private ManualResetValueTaskSourceCore<int> _read;

    /// <summary>Null unless a read waits.</summary>
    private Memory<byte>? _waiting;

    private volatile bool _isClosedByPeer;
    private bool _isDisposed;

    internal LinkStream(Trunk trunk, int number) => (_trunk, Number) = (trunk, number);

    /// <summary>Whether the other side has closed the link, or the trunk has ended. Data from before that may still be unread.</summary>
    public bool IsClosedByPeer => _isClosedByPeer;

    /// <summary>Whether a read would return at once.</summary>
    public bool HasInput
    {
        get
        {
            lock (_lock)
            {
                return IsReadable();
            }
        }
    }

    /// <summary>Whether nothing has arrived since the last write.</summary>
    public bool IsUnanswered { get; private set; }

    public override bool CanRead => true;
    public override bool CanWrite => true;
    public override bool CanSeek => false;
    public override long Length => throw new NotSupportedException();
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    internal int Number { get; }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count,
            credit;
        lock (_lock)
        {
            if (!IsReadable())
            {
                _read.Reset();
                _waiting = buffer;
                return new(this, _read.Version);
            }

            count = Take(buffer.Span, out credit);
        }

        Grant(credit);
        return new(count);
    }

    /// <exception cref="IOException">One side has closed the link.</exception>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var count = TakeCredit(buffer.Length, out var wait);
            if (wait is not null)
            {
                await wait;
                continue;
            }

            _trunk.Output.Add(new(FrameKind.Data, Number, count), buffer.Span[..count]);
            buffer = buffer[count..];
        }
    }

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    ) => _read.OnCompleted(continuation, state, token, flags);

    /// <exception cref="IOException">The other side has sent more than it may.</exception>
    internal void NoteData(ReadOnlySpan<byte> data)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            var excess = ExcessOf(_uncredited + data.Length) - ExcessOf(_uncredited);
            var allowed = excess == 0 ? 0 : _trunk.Received?.Take(excess) ?? excess;
            if (allowed < excess || ExcessOf(_uncredited + data.Length) > Overdraft.PerLinkBytes)
            {
                _trunk.Received?.Return(allowed);
                throw new IOException("The other side of a trunk has sent more than a link may have unread.");
            }

            _received.Add(data);
            (_uncredited, IsUnanswered) = (_uncredited + data.Length, false);
        }
    }

    internal void NoteCredit(int bytes)
    {
        lock (_lock)
        {
            _trunk.Sent.Return(Math.Min(bytes, -_credit));
            _credit = Math.Min(_credit + bytes, WindowBytes);
            WakeWriter();
        }
    }

    internal void NoteClosedByPeer()
    {
        lock (_lock)
        {
            _isClosedByPeer = true;
            WakeWriter();
        }
    }

    /// <summary>Completes a waiting read if there is something to read.</summary>
    /// <param name="inline">False if the caller may hold a lock.</param>
    internal void ContinueRead(bool inline = true)
    {
        int count,
            credit;
        lock (_lock)
        {
            if (_waiting is not { } buffer || !IsReadable())
            {
                return;
            }

            _waiting = null;
            count = Take(buffer.Span, out credit);
        }

        Grant(credit);
        ThreadTurn.Begin();
        _read.RunContinuationsAsynchronously = !inline;
        _read.SetResult(count);
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            _trunk.Sent.Return(-_credit);
            _trunk.Received?.Return(ExcessOf(_uncredited));
            (_isDisposed, _taken, _credit, _uncredited) = (true, 0, 0, 0);
            _received.Dispose();
            WakeWriter();
        }

        _trunk.Remove(this);
        ContinueRead(inline: false);
    }

    private static int ExcessOf(int uncredited) => Math.Max(0, uncredited - WindowBytes);

    private bool IsReadable() => !_received.Bytes.IsEmpty || _isClosedByPeer || _isDisposed;

    /// <param name="credit">What to grant the other side. It waits until the buffer is empty, so that the buffer stays bounded.</param>
    private int Take(Span<byte> buffer, out int credit)
    {
        var unread = _received.Bytes.Span[_taken..];
        var count = Math.Min(unread.Length, buffer.Length);
        unread[..count].CopyTo(buffer);
        (_taken, credit) = (_taken + count, 0);
        if (count > 0 && count == unread.Length)
        {
            _received.Dispose();
            credit = _uncredited >= WindowBytes / 2 ? _uncredited : 0;
            _trunk.Received?.Return(ExcessOf(credit));
            (_taken, _uncredited) = (0, _uncredited - credit);
        }

        return count;
    }

    private void Grant(int credit)
    {
        if (credit > 0)
        {
            _trunk.Output.Add(new(FrameKind.Credit, Number, credit));
        }
    }

    /// <param name="wait">Null if the caller may send the returned number of bytes.</param>
    private int TakeCredit(int wanted, out Task? wait)
    {
        var room = _trunk.Output.WhenRoom();
        lock (_lock)
        {
            if (_isClosedByPeer || _isDisposed)
            {
                throw new IOException("The link has ended.");
            }

            wanted = room is null ? Math.Min(Math.Min(wanted, MaxFrameBytes), _credit + Overdraft.PerLinkBytes) : 0;
            var own = Math.Clamp(_credit, 0, wanted);
            var count = own + (wanted > own ? _trunk.Sent.Take(wanted - own) : 0);
            if (count == 0)
            {
                var woken = (_gotCredit ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
                wait = room is null ? woken : Task.WhenAny(woken, room);
                return 0;
            }

            (_credit, IsUnanswered, wait) = (_credit - count, true, null);
            return count;
        }
    }

    private void WakeWriter()
    {
        _gotCredit?.SetResult();
        _gotCredit = null;
    }
}
