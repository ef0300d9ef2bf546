using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Links;

/// <summary>A connection to an instance. It serves one client at a time. Only <see cref="Abort"/> is thread-safe.</summary>
internal sealed class Link(Wire wire, BufferBudget budget) : IDisposable
{
    private readonly InputBuffer _received = new();
    private readonly OutputBuffer _unsent = new();
    private ReplyScanner _scanner;
    private int _consumed;
    private int _ownReplies;
    private long _reserved;
    private Task? _readable;
    private volatile bool _isAborted;

    /// <summary>The name of its fence.</summary>
    public string Name => wire.Name;

    /// <summary>As <see cref="InstanceReport.Process"/>.</summary>
    public string Process { get; private set; } = "";

    /// <summary>Why no more replies can come; null while they can.</summary>
    public string? Problem { get; private set; }

    public Goodbye? Goodbye { get; private set; }

    /// <summary>Whether it has ended because the budget had no room for a reply.</summary>
    public bool HadNoRoom { get; private set; }

    /// <summary>Whether the other side has ended it. An instance that has done so is not frozen.</summary>
    public bool WasClosed => Problem is not null && !_isAborted && !HadNoRoom;

    /// <summary>Gets each message that <see cref="TryRead"/> meets. Null until the link has a subscription.</summary>
    public Action<ReadOnlyMemory<byte>>? OnMessage { get; set; }

    public int UnsentBytes => _unsent.Bytes.Length;

    /// <summary>Connects, and introduces the link to its instance.</summary>
    /// <exception cref="IOException">No instance answers there.</exception>
    public static async Task<Link> OpenAsync(
        INetwork network,
        InstanceAddress address,
        BufferBudget budget,
        CancellationToken cancellationToken
    )
    {
        Link link = new(await network.ConnectAsync(address, cancellationToken), budget);
        try
        {
            link.Process = await Greeting.ExchangeAsync(link, cancellationToken);
            return link;
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    /// <summary>Whether a link without commands under way can take one.</summary>
    /// <param name="asksSocket">True to look for an end that has arrived since the last reply. That is a system call.</param>
    public bool IsOpen(bool asksSocket) =>
        Problem is null
        && !_isAborted
        && (OnMessage is not null || (_consumed == _received.Bytes.Length && !(asksSocket && wire.HasInput())));

    /// <summary>Completes when the next exchange has something to receive. It never fails.</summary>
    public Task WhenReadableAsync()
    {
        return _readable ??= WaitAsync();

        async Task WaitAsync()
        {
            try
            {
                _ = await wire.Stream.ReadAsync(Memory<byte>.Empty);
            }
            catch (Exception gone) when (gone is IOException or ObjectDisposedException or AuthenticationException)
            {
                // The exchange finds that out.
            }
        }
    }

    /// <summary>Adds a command as its client has sent it.</summary>
    public void Add(ReadOnlySpan<byte> command)
    {
        command.CopyTo(_unsent.GetSpan(command.Length));
        _unsent.Advance(command.Length);
    }

    public void Add(Arguments command) => new RespWriter(_unsent, isResp3: false).Write(Reply.Strings(command.From(0)));

    /// <summary>Adds a command of the proxy, before any of a client. Its OK is skipped, and any other reply ends the link.</summary>
    public void AddOwn(Arguments command)
    {
        Add(command);
        _ownReplies++;
    }

    /// <summary>Sends what was added, and receives once. It throws nothing: after a failure, the link has a <see cref="Problem"/>.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ExchangeAsync()
    {
        Compact();
        try
        {
            await (_unsent.Bytes.IsEmpty || Problem is not null ? default : wire.Stream.WriteAsync(_unsent.Bytes));
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            // A goodbye may have arrived. After it, the receive fails too.
        }

        _unsent.Dispose();
        if (_readable is not null && Problem is null)
        {
            await _readable;
            _readable = null;
        }

        try
        {
            var count = Problem is null ? await wire.Stream.ReadAsync(_received.Room) : 0;
            _received.Advance(count);
            Problem ??= count == 0 ? "it has closed the connection" : null;
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException or AuthenticationException)
        {
            Problem = gone.GetBaseException().Message;
        }
    }

    /// <summary>Returns the next reply that has arrived. It is valid until the next exchange or <see cref="Rest"/>.</summary>
    public bool TryRead(out ReadOnlyMemory<byte> reply)
    {
        while (Problem is null && ScanNext() is > 0 and var length)
        {
            reply = _received.Bytes.Slice(_consumed, length);
            _consumed += length;
            if (reply.Span[0] == '>')
            {
                Goodbye = Goodbye.Parse(reply.Span);
                Problem = Goodbye is null ? null : "it has closed the connection";
                if (Goodbye is null)
                {
                    OnMessage?.Invoke(reply);
                }
            }
            else if (_ownReplies == 0)
            {
                return true;
            }
            else
            {
                _ownReplies--;
                Problem = reply.Span[0] == '+' ? null : "it has refused a command of the proxy";
                _isAborted |= Problem is not null;
            }
        }

        reply = default;
        return false;
    }

    /// <summary>Sends what was added, and returns the next reply, as <see cref="TryRead"/>.</summary>
    /// <param name="cancellationToken">Aborts the link.</param>
    /// <exception cref="IOException">The link has ended.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CancellationToken cancellationToken)
    {
        await using var aborting = cancellationToken.UnsafeRegister(static link => ((Link)link!).Abort(), this);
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

    /// <summary>Gives back the memory of the replies. An idle link has none.</summary>
    public void Rest()
    {
        Compact();
        if (_received.Bytes.IsEmpty)
        {
            _received.Dispose();
        }
    }

    /// <summary>Ends the connection, and each wait on it. Thread-safe.</summary>
    public void Abort()
    {
        _isAborted = true;
        wire.Stream.Dispose();
    }

    public void Dispose()
    {
        wire.Stream.Dispose();
        _received.Dispose();
        _unsent.Dispose();
        budget.Release(_reserved);
    }

    /// <summary>Drops the replies that were read, and counts the rest in the budget.</summary>
    private void Compact()
    {
        _received.Keep(_received.Bytes.Length - _consumed);
        _consumed = 0;
        if (!budget.TryCover(ref _reserved, _received.Bytes.Length))
        {
            (HadNoRoom, Problem) = (true, "the proxy has no room for its reply");
        }
    }

    private int ScanNext()
    {
        try
        {
            return _scanner.Scan(_received.Bytes.Span[_consumed..]);
        }
        catch (IOException strange)
        {
            (Problem, _isAborted) = (strange.Message, true);
            return 0;
        }
    }
}
