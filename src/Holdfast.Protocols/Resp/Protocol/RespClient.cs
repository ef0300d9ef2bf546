using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Holdfast.Limiting;
using Holdfast.Storage.Systems;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>
/// One connection to a server that speaks the Redis protocol, for the proxy and for moves. It returns replies as their bytes, and never
/// connects again or repeats a command. Only <see cref="Abort"/> and <see cref="SendAsync"/> may be called during another call.
/// </summary>
/// <param name="budget">Limits the memory of replies that were not read yet.</param>
public class RespClient(Stream stream, BufferBudget budget) : IDisposable
{
    protected const string ClosedByServer = "it has closed the connection";

    private readonly InputBuffer _received = new();
    private readonly OutputBuffer _unsent = new();
    private ReplyScanner _scanner;
    private int _consumed;
    private long _reserved;

    /// <summary>The bytes that <see cref="WhenReadableAsync"/> receives for the next exchange. It gets none if the connection has ended.</summary>
    private Task<ReadOnlyMemory<byte>>? _early;
    private volatile State _state;

    /// <summary>The first cause that ends a connection stays its state.</summary>
    protected enum State
    {
        Open,

        /// <summary>The server or the network has ended the connection.</summary>
        Closed,

        /// <summary>This side has given up. The server may still run the commands that were sent.</summary>
        Aborted,

        /// <summary>The budget had no room for a reply.</summary>
        NoRoom,
    }

    /// <summary>Why no more replies can be read; null while they can.</summary>
    public string? Problem { get; private set; }

    /// <inheritdoc cref="State.NoRoom"/>
    public bool HadNoRoom => _state == State.NoRoom;

    /// <summary>Whether the reply for which the budget had no room is so large that a retry cannot help.</summary>
    public bool WasReplyTooLarge { get; private set; }

    /// <inheritdoc cref="State.Closed"/>
    public bool WasClosed => _state == State.Closed;

    public int UnsentBytes => _unsent.Bytes.Length;

    protected bool HasEnded => _state != State.Open;

    protected bool HasUnreadBytes => _consumed < _received.Bytes.Length;

    /// <summary>Adds an encoded command to the next exchange.</summary>
    public void Add(ReadOnlySpan<byte> command) => _unsent.Add(command);

    public void Add(Arguments command) => Encode(command, _unsent);

    /// <summary>Sends commands at once, also while another thread waits for a reply. Do not mix this with commands that were added.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async Task SendAsync(IEnumerable<Arguments> commands, CancellationToken cancellationToken)
    {
        using OutputBuffer output = new();
        foreach (var command in commands)
        {
            Encode(command, output);
        }

        await stream.WriteAsync(output.Bytes, cancellationToken);
    }

    /// <summary>Completes when the next exchange has something to receive. It never fails.</summary>
    /// <remarks>It takes the first bytes, because a read of no bytes can complete without input, after a late event of the socket.</remarks>
    public Task WhenReadableAsync()
    {
        return _early ??= ReceiveAsync();

        async Task<ReadOnlyMemory<byte>> ReceiveAsync()
        {
            try
            {
                _ = await stream.ReadAsync(Memory<byte>.Empty); // an idle connection needs no buffer
                var buffer = ArrayPool<byte>.Shared.Rent(BufferBudget.ExemptBytes);
                var bytes = buffer[..await stream.ReadAsync(buffer)];
                ValuePool.Return(buffer);
                return bytes;
            }
            catch (Exception failure) when (IsDisconnect(failure))
            {
                return default; // the next exchange reports the failure
            }
        }
    }

    /// <summary>Sends what was added, and receives once. It throws nothing: a failure sets <see cref="Problem"/>.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ExchangeAsync()
    {
        Compact();
        try
        {
            await (_unsent.Bytes.IsEmpty || Problem is not null ? default : stream.WriteAsync(_unsent.Bytes));
        }
        catch (Exception failure) when (IsDisconnect(failure))
        {
            // The server's last replies may have arrived. After them, the receive fails too.
        }

        _unsent.Dispose();
        if (Problem is not null)
        {
            return;
        }

        try
        {
            var early = _early is null ? default : await _early;
            _early = null;
            var count = early.IsEmpty ? await stream.ReadAsync(_received.Room) : TakeEarly(early);
            _received.Advance(count);
            if (count == 0)
            {
                End(State.Closed, ClosedByServer);
            }
        }
        catch (Exception failure) when (IsDisconnect(failure))
        {
            End(State.Closed, failure.GetBaseException().Message);
        }
    }

    /// <summary>Returns the next reply that has arrived. It is valid until the next exchange or <see cref="Rest"/>.</summary>
    public virtual bool TryRead(out ReadOnlyMemory<byte> reply)
    {
        var length = Problem is null ? ScanNext() : 0;
        reply = _received.Bytes.Slice(_consumed, length);
        _consumed += length;
        return length > 0;
    }

    /// <summary>Sends what was added, and returns the next reply, as <see cref="TryRead"/>.</summary>
    /// <param name="cancellationToken">Aborts the connection.</param>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CancellationToken cancellationToken)
    {
        await using var aborting = cancellationToken.UnsafeRegister(static client => ((RespClient)client!).Abort(), this);
        ReadOnlyMemory<byte> reply;
        while (!TryRead(out reply))
        {
            if (Problem is not null)
            {
                throw new IOException(Problem);
            }

            await ExchangeAsync();
        }

        return reply;
    }

    /// <inheritdoc cref="ReadAsync"/>
    public Task<ReadOnlyMemory<byte>> AskAsync(Arguments command, CancellationToken cancellationToken)
    {
        Add(command);
        return ReadAsync(cancellationToken);
    }

    /// <summary>Gives back the memory of the replies. An idle connection has none.</summary>
    public void Rest()
    {
        Compact();
        if (_received.Bytes.IsEmpty)
        {
            _received.Dispose();
        }
    }

    /// <summary>Ends the connection, and each wait on it. Replies that were received can still be read.</summary>
    public void Abort()
    {
        Interlocked.CompareExchange(ref _state, State.Aborted, State.Open);
        stream.Dispose();
    }

    public void Dispose()
    {
        stream.Dispose();
        _received.Dispose();
        _unsent.Dispose();
        budget.Release(_reserved);
        (_consumed, _reserved) = (0, 0);
    }

    protected void End(State cause, string problem)
    {
        Interlocked.CompareExchange(ref _state, cause, State.Open);
        Problem ??= problem;
    }

    private static void Encode(Arguments command, OutputBuffer output) =>
        new RespWriter(output, isResp3: false).Write(Reply.Strings(command.From(0)));

    private static bool IsDisconnect(Exception failure) =>
        failure is IOException or ObjectDisposedException or AuthenticationException;

    /// <summary>What has no room yet is left for the next exchange.</summary>
    private int TakeEarly(ReadOnlyMemory<byte> early)
    {
        var count = Math.Min(early.Length, _received.Room.Length);
        early[..count].CopyTo(_received.Room);
        _early = count < early.Length ? Task.FromResult(early[count..]) : null;
        return count;
    }

    /// <summary>Drops the replies that were read, and counts the rest in the budget.</summary>
    private void Compact()
    {
        _received.Keep(_received.Bytes.Length - _consumed);
        _consumed = 0;
        if (!budget.TryCover(ref _reserved, _received.Bytes.Length))
        {
            WasReplyTooLarge = budget.IsTooLarge(_received.Bytes.Length);
            End(State.NoRoom, "it has sent more than Holdfast has room for");
        }
    }

    private int ScanNext()
    {
        try
        {
            return _scanner.Scan(_received.Bytes.Span[_consumed..]);
        }
        catch (IOException malformed)
        {
            End(State.Aborted, malformed.Message);
            return 0;
        }
    }
}
