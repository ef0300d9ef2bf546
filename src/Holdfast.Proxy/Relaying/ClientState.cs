using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>Follows, by the replies, what an instance remembers of one client. It does no I/O.</summary>
/// <param name="budget">Counts the copies of the queued commands.</param>
internal sealed class ClientState(BufferBudget budget) : IDisposable
{
    /// <summary>A request beside its arguments.</summary>
    private const int RequestBytes = 120;

    private List<RelayedCommand>? _queued;
    private long _queuedBytes;
    private long _reserved;
    private bool _isWatching;
    private bool _isSpoiled;

    public Handshake Handshake { get; private set; } = Handshake.None;

    /// <summary>True from a <see cref="ProvisionalReplies">provisional reply</see> to HELLO until an instance accepts the handshake.</summary>
    public bool IsProvisional { get; set; }

    /// <inheritdoc cref="ConnectionNotes.Load"/>
    public SessionLoad? Load { get; set; }

    /// <summary>Null if the client has never sent a command about subscriptions.</summary>
    public Subscribed? Subscribed { get; private set; }

    public bool IsSubscribed => Subscribed is { IsEmpty: false };

    /// <summary>The commands since MULTI; null outside a transaction.</summary>
    public IReadOnlyList<RelayedCommand>? Queued => _queued;

    /// <summary>Whether the link lacks a watch or an error of the transaction. Its EXEC must then not reach the instance.</summary>
    public bool IsTransactionLost { get; private set; }

    /// <summary>The proxy refuses these itself, because the read could otherwise reach another link than the request.</summary>
    public CachingRequest Caching { get; } = new();

    public bool IsInTransaction => _queued is not null || _isWatching;

    /// <summary>Whether a new link needs to be told nothing.</summary>
    public bool IsInitial => ReferenceEquals(Handshake, Handshake.None) && _queued is null && !IsSubscribed;

    /// <summary>Whether the link may remember anything of this client.</summary>
    public bool HasLeftTraces { get; private set; }

    /// <summary>What EXEC answers in a lost transaction: after a lost watch, the same as after a conflict.</summary>
    public Reply LostExec => _isSpoiled ? Reply.Error(Errors.SpoiledTransaction) : Reply.NullArray;

    /// <summary>Notes a reply of the instance.</summary>
    /// <returns>False if the budget has no room for a queued command. The transaction is then spoiled.</returns>
    public bool TryNote(RelayedCommand request, ReadOnlyMemory<byte> reply)
    {
        var isError = reply.Span[0] == '-';
        if (_queued is not null && request.Command?.Has(Traits.NeverQueued) is not true)
        {
            _isSpoiled |= isError;
            return _isSpoiled || TryQueue(request);
        }

        if (request.Command is { } command && (command.Keys.From == 0 || command.Has(Traits.NeverQueued)))
        {
            NoteControl(request, reply, isError);
        }

        return true;
    }

    /// <summary>Whether <see cref="TryNote"/> could return false for one of these commands.</summary>
    public bool MayLackRoomFor(ReadOnlySpan<RelayedCommand> requests)
    {
        var bytes = _queuedBytes;
        foreach (var request in requests)
        {
            bytes += SizeOf(request);
        }

        return bytes > BufferBudget.ExemptBytes;
    }

    /// <summary>Notes that the proxy has answered WATCH with an error. As at an instance, the next EXEC then answers as after a conflict.</summary>
    public void FailWatch() => (_isWatching, IsTransactionLost) = (true, true);

    public void LoseDatabase() => Handshake = Handshake with { Database = RefusedSelect.NoDatabase };

    /// <summary>Notes that the proxy has answered a command with an error, which the instance knows nothing of.</summary>
    public void Spoil()
    {
        _isSpoiled = _queued is not null;
        IsTransactionLost |= _isSpoiled;
    }

    /// <summary>Notes that the next command goes to another link.</summary>
    public void LoseLink() => IsTransactionLost |= _isWatching || _isSpoiled;

    /// <summary>Forgets the queue and the watches.</summary>
    public void EndTransaction()
    {
        Caching.End();
        budget.Release(_reserved);
        (_queued, _queuedBytes, _reserved, _isWatching, _isSpoiled, IsTransactionLost) = (null, 0, 0, false, false, false);
    }

    public void Dispose() => EndTransaction();

    public static bool MayChangeConnection(RelayedCommand request) =>
        Handshake.MayBeChangedBy(request.Name) || request.Command?.Has(Traits.Subscribes) is true;

    private static long SizeOf(RelayedCommand request) => request.Arguments.Size + RequestBytes;

    private bool TryQueue(RelayedCommand request)
    {
        _queuedBytes += SizeOf(request);
        if (!budget.TryCover(ref _reserved, _queuedBytes))
        {
            Spoil();
            return false;
        }

        _queued!.Add(new RelayedCommand(request.Command, request.Arguments.Copy()));
        return true;
    }

    private void NoteRun(RelayedCommand request, ReadOnlyMemory<byte> reply)
    {
        Handshake = Handshake.After(request.Name, request.Arguments, reply.Span);
        if (Subscribed.IsWrapped(request, reply.Span))
        {
            (Subscribed ??= new()).Note(request, reply);
        }
        else if (request.Name == "RESET" && reply.Span[0] != '-')
        {
            Subscribed = null;
        }
    }

    private void NoteControl(RelayedCommand request, ReadOnlyMemory<byte> reply, bool isError)
    {
        HasLeftTraces |= request.Name is "MULTI" or "WATCH" || Handshake.MayBeChangedBy(request.Name);
        NoteRun(request, reply);
        switch (request.Command!.Name)
        {
            case "EXEC" when _queued is not null || reply.Span.StartsWith("-EXECABORT"u8):
                foreach (
                    var (queued, item) in _queued?.Exists(MayChangeConnection) is true
                        ? _queued.Zip(ReplyScanner.ItemsOf(reply))
                        : []
                )
                {
                    NoteRun(queued, item);
                }

                EndTransaction();
                break;
            case "DISCARD" or "UNWATCH" or "RESET" when !isError:
                EndTransaction();
                break;
            case "MULTI" when !isError:
                _queued = [];
                break;
            case "WATCH" when !isError:
                _isWatching = true;
                break;
            default:
                var hasRun = reply.Span.StartsWith("-ERR MULTI calls"u8) || reply.Span.StartsWith("-ERR WATCH inside"u8);
                _isSpoiled |= _queued is not null && isError && !hasRun;
                break;
        }
    }
}
