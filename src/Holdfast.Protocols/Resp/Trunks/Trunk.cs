namespace Holdfast.Protocols.Resp.Trunks;

/// <summary>
/// One connection between a proxy and an instance that carries the links of many clients. A round of commands then needs one send, and so
/// do its replies. Each link is a stream of its own, so the rules for links know nothing of this.
/// </summary>
/// <remarks>
/// The owner reads the connection, and calls <see cref="Receive"/> and <see cref="Deliver"/> from one thread at a time. The other members
/// are thread-safe. Each link may have only a bounded amount unread, so the owner never waits for a link's reader.
/// </remarks>
public sealed class Trunk
{
    private static readonly TimeSpan s_closeTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, LinkStream> _links = [];
    private readonly Action _abort;
    private int _lastNumber;
    private bool _hasEnded;

    // Only the owner's thread uses these.
    private readonly byte[] _header = new byte[Frame.Bytes];
    private readonly List<LinkStream> _opened = [];
    private readonly List<LinkStream> _readable = [];
    private int _headerBytes;
    private (LinkStream? Link, int Left) _data;

    /// <param name="abort">Closes the connection at once. The owner's read then ends, and it calls <see cref="End"/>.</param>
    public Trunk(Stream stream, Action abort) => (_abort, Output) = (abort, new(stream, abort));

    /// <summary>Gets each link that the other side opens. Null on the proxy's side.</summary>
    public Action<LinkStream>? Accept { get; init; }

    /// <summary>Is called after this side has closed a link.</summary>
    public Action<LinkStream>? Closed { get; init; }

    internal TrunkOutput Output { get; }

    internal Overdraft Sent { get; } = Overdraft.OfSender();

    /// <summary>Null on the proxy's side, which trusts its instances.</summary>
    internal Overdraft? Received => Accept is null ? null : Overdraft.OfInstance;

    /// <summary>Returns null if the trunk has ended, or has used up its numbers.</summary>
    public LinkStream? TryOpen()
    {
        LinkStream link;
        lock (_lock)
        {
            if (_hasEnded || _lastNumber == int.MaxValue)
            {
                return null;
            }

            link = _links[++_lastNumber] = new(this, _lastNumber);
        }

        Output.Add(new(FrameKind.Open, link.Number));
        return link;
    }

    /// <summary>Gives the links the next bytes of the connection. Their readers learn of that only from <see cref="Deliver"/>.</summary>
    /// <exception cref="IOException">The other side has broken the protocol.</exception>
    public void Receive(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(bytes.Length, _data.Left > 0 ? _data.Left : Frame.Bytes - _headerBytes);
            if (_data.Left > 0)
            {
                _data.Link?.NoteData(bytes[..count]);
                NoteReadable(_data.Link);
                _data.Left -= count;
            }
            else
            {
                bytes[..count].CopyTo(_header.AsSpan(_headerBytes));
                if ((_headerBytes = (_headerBytes + count) % Frame.Bytes) == 0)
                {
                    Begin(Frame.Read(_header));
                }
            }

            bytes = bytes[count..];
        }
    }

    /// <summary>Continues the readers of the links on this thread. So each of them already knows of a close that followed its data.</summary>
    public void Deliver()
    {
        foreach (var link in _opened)
        {
            Accept!(link);
        }

        foreach (var link in _readable)
        {
            link.ContinueRead();
        }

        _opened.Clear();
        _readable.Clear();
    }

    /// <summary>Call this when the connection's input has ended. Each link ends after the data that it has got.</summary>
    public void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
            _readable.AddRange(_links.Values);
        }

        _readable.ForEach(static link => link.NoteClosedByPeer());
        Deliver();
    }

    /// <summary>Ends the trunk if this side has closed all its links. Returns false if it has not.</summary>
    public bool TryEndUnused()
    {
        lock (_lock)
        {
            _hasEnded |= _links.Count == 0;
            return _links.Count == 0;
        }
    }

    /// <summary>Closes the connection when the last frames have left, or else after a timeout.</summary>
    public async Task CloseAsync(TimeProvider time)
    {
        await using var timeout = time.CreateTimer(_ => _abort(), null, s_closeTimeout, Timeout.InfiniteTimeSpan);
        while (Output.WhenSent() is { } sent)
        {
            await sent;
        }

        _abort();
    }

    internal void Remove(LinkStream link)
    {
        // The frame comes first, so that it is sent even if this was the last link.
        Output.Add(new(FrameKind.Close, link.Number));
        lock (_lock)
        {
            _links.Remove(link.Number);
        }

        Closed?.Invoke(link);
    }

    private void Begin(Frame frame)
    {
        LinkStream? link; // null if this side has closed it
        lock (_lock)
        {
            link = _links.GetValueOrDefault(frame.Link);
            if (frame.Kind == FrameKind.Open && link is null && Accept is not null)
            {
                _opened.Add(_links[frame.Link] = new(this, frame.Link));
                return;
            }
        }

        switch (frame.Kind)
        {
            case FrameKind.Data:
                _data = (link, frame.Count);
                break;
            case FrameKind.Credit:
                link?.NoteCredit(frame.Count);
                break;
            case FrameKind.Close:
                link?.NoteClosedByPeer();
                NoteReadable(link);
                break;
            default:
                throw new IOException("The other side of a trunk has sent a wrong frame.");
        }
    }

    private void NoteReadable(LinkStream? link)
    {
        if (link is not null && (_readable is not [.., var last] || last != link))
        {
            _readable.Add(link);
        }
    }
}
