using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;

namespace Holdfast.Protocols.Redis.Proxies;

/// <summary>Decides which commands from a proxy run, and when they have reached the proxy.</summary>
/// <param name="started">The timestamp from which <see cref="InstanceReport.Uptime"/> counts.</param>
/// <param name="hasClosed">Whether the proxy has closed the link. This is a system call, which a busy link skips.</param>
internal sealed class LinkInput(
    TimeProvider time,
    long started,
    Func<bool> hasClosed,
    CommandLookup findCommand,
    ConnectionPast past,
    ReceiptLog receipts
)
{
    /// <summary>A proxy waits longer than this before it gives up on a command.</summary>
    private static readonly TimeSpan s_shortPause = TimeSpan.FromMilliseconds(200);

    private State _state;
    private long _admittedAt = time.GetTimestamp();

    /// <summary>The commands of the last <see cref="AgeHeader"/> that are still to come.</summary>
    private (int Count, long ReceivedAt, TimeSpan Age, TimeSpan Uncertainty) _announced;

    private enum State
    {
        Open,

        /// <summary>The last header has missed its deadline. The proxy sends its commands again.</summary>
        Late,

        /// <summary>The proxy has given up, as after a freeze of this process, and may have raised no fence. Reads and deletes still run.</summary>
        Abandoned,

        /// <summary>An abandoned link has come to a write that could undo a logout. No more commands run.</summary>
        Stopped,
    }

    /// <inheritdoc cref="Clients.Dialect.Admits"/>
    public bool Admits(Arguments command, ref ArrivalTime arrival)
    {
        // The arrivals do not show a freeze, because the kernel goes on receiving.
        var now = time.GetTimestamp();
        if (_state == State.Open && time.GetElapsedTime(_admittedAt, now) > s_shortPause && hasClosed())
        {
            _state = State.Abandoned;
        }

        _admittedAt = now;
        if (_announced.Count > 0 && AgeHeader.Parse(command) is { Commands: 0 } amendment)
        {
            Amend(amendment);
            return false;
        }

        if (_announced.Count > 0)
        {
            arrival = new(
                _announced.ReceivedAt - (long)(_announced.Age.TotalSeconds * time.TimestampFrequency),
                _announced.Uncertainty
            );
        }
        else if (AgeHeader.Parse(command) is { Commands: > 0 } header)
        {
            Announce(header, arrival.Latest);
            return _state == State.Late; // only a late header runs, and so gets a reply
        }

        if (_state == State.Abandoned && CouldUndoLogout(command))
        {
            _state = State.Stopped;
        }

        return AdmitsNext();
    }

    /// <summary>Counts a command against the last header. Returns whether it gets a reply.</summary>
    public bool AdmitsNext()
    {
        var admits = _state is State.Open or State.Abandoned;
        if (_announced.Count > 0 && --_announced.Count == 0 && _state == State.Late)
        {
            _state = State.Open;
        }

        return admits;
    }

    private bool CouldUndoLogout(Arguments arguments) =>
        findCommand(arguments[0].Span) is { Operation: not Operation.Delete } command
        && (command.Name == "EXEC" || command.RepeatOf(arguments) != Repeat.Freely);

    private void Amend(AgeHeader header)
    {
        var amendment = header.Amendment;
        (_announced.Age, _announced.Uncertainty) = (header.Age, amendment.Uncertainty);
        if (amendment.ReceiptNumber != 0 && _state != State.Late)
        {
            receipts.Open(amendment.ReceiptNumber, _announced.Count);
        }

        if (amendment.Facts.HasFlag(AttemptFacts.HasNoEarlierLogout))
        {
            past.DrawId();
        }

        if (amendment.Facts.HasFlag(AttemptFacts.Repeats))
        {
            past.NoteRepeat(time);
        }

        if (amendment.Facts.HasFlag(AttemptFacts.FollowsOtherLink))
        {
            past.NoteUseOfAny(time);
        }
    }

    private void Announce(AgeHeader header, long receivedAt)
    {
        // A delete on an abandoned link runs late. Its tombstone must not be later than the proxy dates the writes behind it.
        var deadline = long.CreateSaturating(started + (header.Deadline.TotalSeconds * time.TimestampFrequency));
        _announced = (header.Commands, Math.Min(receivedAt, deadline), header.Age, TimeSpan.Zero);
        if (_state == State.Open && receivedAt > deadline)
        {
            _state = hasClosed() ? State.Abandoned : State.Late;
        }
    }
}
