using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>Serves a connection in rounds. A round parses what has arrived, lets the handler run it, and sends the replies.</summary>
internal sealed class CommandLoop(ClientConnection connection, ICommandHandler handler) : IDisposable
{
    /// <summary>A value of <see cref="BufferBudget.ExemptBytes"/> with its key, options and lengths.</summary>
    private const int ExemptCommandBytes = BufferBudget.ExemptBytes + (4 * 1024);

    /// <summary>A command lies in one array, however large the budget is.</summary>
    private const int MaxCommandBytes = 1024 * 1024 * 1024;

    private readonly CommandBuffer _input = connection.Input;
    private readonly RespReader _reader = new(handler.MaxArgumentBytes);

    /// <summary>What the last large command has in the budget.</summary>
    private long _reserved;

    /// <summary>Runs while a large command is incomplete.</summary>
    private ITimer? _slowInput;

    /// <summary>A command that is parsed, and that the handler has not taken yet.</summary>
    private (Arguments Arguments, ReadOnlyMemory<byte> Bytes)? _next;

    /// <summary>Runs until the input ends, or the connection is closing.</summary>
    /// <remarks>A round has no method of its own, because each async method between the socket and the store costs CPU time.</remarks>
    public async Task RunAsync()
    {
        do
        {
            connection.Idle?.Stop();
            var socketRound = connection.Wire.SendsInRounds ? null : SocketRound.Current;
            _reader.MaxArgumentBytes = handler.MaxArgumentBytes;
            _input.BeginRound();
            await handler.BeginRoundAsync();
            for (var result = RespResult.Empty; result != RespResult.Incomplete; )
            {
                if (ThreadTurn.IsOver())
                {
                    await Task.Yield();
                }

                if (TryAddNext(out result))
                {
                    continue;
                }

                while (!handler.IsIdle)
                {
                    if (ThreadTurn.IsOver(requests: 0))
                    {
                        await Task.Yield();
                    }

                    await handler.RunNextAsync();
                    await connection.SendIfLargeAsync();
                }

                result = connection.IsClosing ? RespResult.Incomplete : AnswerWithoutCommand(result);
                await connection.SendIfLargeAsync();
            }

            Invariant.Check(handler.IsIdle && (_next is null || connection.IsClosing));
            _input.EndRound();
            if (!connection.Output.Bytes.IsEmpty && socketRound is not null)
            {
                await socketRound;
            }

            await connection.SendAsync();

            // A subscriber only listens. A proxy has its own timeout, and closes the link when its client is gone.
            if (connection.Idle is { } idle && !handler.IsSubscribed && !handler.FailsOver)
            {
                idle.Start();
            }

            await (
                connection.IsTrunk ? default
                : handler.IsSubscribed && !connection.IsClosing ? new(handler.ListenAsync(connection.WhenInputAsync()))
                : connection.Backlog.WaitAsync()
            );
        } while (!connection.IsClosing && !connection.Backlog.HasEnded && !connection.IsTrunk);
    }

    public void Dispose()
    {
        _slowInput?.Dispose();
        handler.Budget.Release(_reserved);
    }

    /// <summary>Gives the handler the next command. Returns false if there is none, or the handler must run first.</summary>
    private bool TryAddNext(out RespResult result)
    {
        result = _next is null ? Parse() : RespResult.Command;
        if (connection.IsClosing || _next is not var (arguments, bytes))
        {
            return result == RespResult.Empty;
        }

        if (!handler.TryAdd(arguments, bytes, _input.Arrival))
        {
            Invariant.Check(!handler.IsIdle || connection.IsClosing);
            return false;
        }

        _next = null;
        return true;
    }

    /// <summary>Takes a chunk only when the command needs it, so that the last chunk tells the command's arrival.</summary>
    private RespResult Parse()
    {
        while (true)
        {
            var start = _input.Unread;
            Arguments arguments = default;
            var result = start.IsEmpty ? RespResult.Incomplete : _reader.Read(ref _input.Unread, out arguments);
            if (result == RespResult.Command)
            {
                _next = (arguments, start[..^_input.Unread.Length]);
                StopInputTimer();
            }

            if (result != RespResult.Incomplete || !_input.TryTakeChunk())
            {
                return result;
            }
        }
    }

    /// <summary>Keeps or drops an incomplete command, and answers one that was skipped or is malformed. Returns the new result.</summary>
    private RespResult AnswerWithoutCommand(RespResult result)
    {
        if (result == RespResult.Incomplete && !TryReserve(_input.Unread.Length + _reader.OverheadBytes))
        {
            result = _reader.Drop(ref _input.Unread);
            TryReserve(0);
        }

        switch (result)
        {
            case RespResult.Incomplete when !_input.Unread.IsEmpty:
                handler.NoteIncomplete(_input.Unread.Length);
                break;
            case RespResult.Dropped when _reader.SkippedBytes > Math.Min(handler.Budget.MaxBytes, MaxCommandBytes):
                handler.RefuseSkipped(RespResult.NeverFits);
                break;
            case RespResult.TooLarge or RespResult.Dropped:
                handler.RefuseSkipped(result);
                break;
            case RespResult.Malformed:
                connection.Close();
                handler.Refuse(Errors.Malformed(_reader.Problem, _reader.ForeignProtocol));
                return RespResult.Incomplete;
        }

        return result;
    }

    /// <summary>Returns false if the budget has no room for a large command, or the client has not logged in.</summary>
    private bool TryReserve(long bytes)
    {
        var isAllowed = bytes <= ExemptCommandBytes || (bytes <= MaxCommandBytes && handler.MaySendLargeCommands);
        if (!isAllowed || !handler.Budget.TryCover(ref _reserved, bytes, ExemptCommandBytes))
        {
            return false;
        }

        if (_reserved == 0)
        {
            StopInputTimer();
        }
        else
        {
            _slowInput ??= connection.AbortIfSlow();
        }

        return true;
    }

    private void StopInputTimer()
    {
        _slowInput?.Dispose();
        _slowInput = null;
    }
}
