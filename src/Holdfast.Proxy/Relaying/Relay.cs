using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Links;
using Holdfast.Storage;

namespace Holdfast.Proxy.Relaying;

/// <summary>Gets each command of one client its reply, in their order, from whichever instance can serve.</summary>
/// <remarks>Each client has a link of its own. So its commands keep their order, and no client waits behind another.</remarks>
public sealed class Relay : IDisposable
{
    /// <summary>More could fill the buffers of the sockets, while the instance waits for its replies to be read.</summary>
    private const int MaxPipelineBytes = 32 * 1024;

    /// <summary>So often, an idle subscriber looks whether its instance can still serve.</summary>
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMilliseconds(250);

    private static readonly Arguments s_ping = Arguments.Of("PING");
    private static readonly byte[] s_pingBytes = "PING\r\n"u8.ToArray();

    private readonly RelayContext _context;
    private readonly Burst _burst;
    private readonly HangWatch _watch;
    private readonly Failover _failover;
    private readonly OwnReplies _own;
    private readonly WriteAges _ages;
    private readonly AttemptWriter _writer;

    /// <summary>The commands that the link has got, and not answered.</summary>
    private int _underWay;

    public Relay(ProxyServices services, ClientConnection connection)
    {
        _context = new(services, connection);
        _burst = _context.Burst;
        _ages = new(services.Time);
        _watch = new(_context);
        _failover = new(_context, _watch);
        _writer = new(_context, _failover, _ages);
        _own = new(_context, _failover);
    }

    /// <summary>The commands that the next run answers.</summary>
    public Burst Burst => _burst;

    public bool IsLoggedIn => _context.IsLoggedIn;

    /// <inheritdoc cref="RelayContext.HasSentLogin"/>
    public bool HasSentLogin => _context.HasSentLogin;

    public bool IsSubscribed => _context.Client.IsSubscribed;

    /// <inheritdoc cref="HangWatch.Tick"/>
    public bool Tick() => _watch.Tick();

    /// <summary>Answers what is no command. The burst must be empty.</summary>
    public void Refuse(CommandException error) => _own.Refuse(error);

    /// <summary>Answers all commands of the burst. The last replies stay in the output.</summary>
    /// <exception cref="IOException">The client is gone.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunAsync()
    {
        _context.Services.Metrics.CountCommands(_burst.Pending.Length);
        _context.Become(RelayState.Routing);
        while (!_burst.IsEmpty && _context.State != RelayState.Closing)
        {
            Invariant.Check((_context.State == RelayState.Awaiting) == (_underWay > 0));
            if (_context.State == RelayState.Awaiting)
            {
                _watch.Begin(_failover.Instance, _failover.Link!, _underWay);
                await _failover.Link!.ExchangeAsync();
                EndWait();
            }
            else
            {
                Route(NeedsNoLink(_burst.First) || IsReady() ? Preparation.Ready : await _failover.PrepareLinkAsync());
            }

            await _context.Connection.SendIfLargeAsync();
        }

        EndBurst();
    }

    /// <summary>Sends a subscriber its messages until it has a command, or quits. After a failure of its link, another one subscribes.</summary>
    /// <param name="command">Completes when the client has sent something.</param>
    /// <exception cref="IOException">The client is gone.</exception>
    public async Task ListenAsync(Task command)
    {
        Task check = Task.CompletedTask;
        while (!command.IsCompleted && _context.State != RelayState.Closing)
        {
            // No reply is due, so this only hands on the messages.
            var hasStrayReply = _failover.Link?.TryRead(out _) is true;
            await _context.Connection.SendAsync();
            if (hasStrayReply || _failover.Link?.Goodbye is { Reason: GoodbyeReason.Dropped })
            {
                _context.Become(RelayState.Closing);
            }
            else if (!_failover.IsFit(asksSocket: false) && _context.Client.Queued is not null)
            {
                _context.Become(RelayState.Closing); // the instance would queue the command below
            }
            else if (!_failover.IsFit(asksSocket: false))
            {
                _burst.ArrivedAt = _context.Services.Time.GetTimestamp();
                _burst.Add(new RelayedCommand(_context.Services.FindCommand("PING"u8), s_ping, s_pingBytes) { IsOfProxy = true });
                await RunAsync();
            }
            else
            {
                _failover.Link!.Rest();
                check = check.IsCompleted ? Task.Delay(s_checkInterval, _context.Services.Time) : check;
                var readable = _failover.Link.WhenReadableAsync();
                await Task.WhenAny(command, readable, check);
                await (readable.IsCompleted ? _failover.Link.ExchangeAsync() : default);
            }
        }
    }

    public void Dispose()
    {
        _watch.Dispose();
        _failover.Release(isReusable: _underWay == 0);
        _failover.EndBurst();
        _context.Dispose();
    }

    private static bool NeedsNoLink(RelayedCommand request) => OwnReplies.IsForProxy(request) || !request.RecordedReply.IsEmpty;

    private bool IsReady() => _context.State == RelayState.Routing && _failover.TryKeepLink();

    /// <summary>Answers the first command, or gives it to the link.</summary>
    private void Route(Preparation preparation)
    {
        if (!_burst.First.RecordedReply.IsEmpty)
        {
            Replay(_burst.First);
        }
        else if (preparation == Preparation.LoginRefused)
        {
            // The client's library connects again, and shows the error of its login.
            _own.Refuse(Errors.NotLoggedIn());
            _context.Become(RelayState.Closing);
        }
        else if (preparation == Preparation.Provisional)
        {
            _context.Client.IsProvisional |= _burst.First.MayLogIn;
            PassOn(_burst.First, ProvisionalReplies.For(_burst.First.Arguments, _context.Client.Handshake));
            Advance();
        }
        else if (preparation == Preparation.Failed)
        {
            _own.GiveUp(_burst.First, _context.Attempts.Hopeless ?? ProxyErrors.Unavailable);
            Advance();
        }
        else if (_own.TryAnswer(_burst.First))
        {
            Advance();
        }
        else
        {
            BeginAttempt(_failover.Link!);
            TakeReplies(); // the link of a subscriber may hold messages, or a goodbye
        }
    }

    /// <summary>Gives the link as many commands as may go together.</summary>
    private void BeginAttempt(Link link)
    {
        Invariant.Check(!_failover.MustFenceBefore(_burst.First));
        _context.Become(RelayState.Awaiting);
        var pending = _burst.Pending;
        var bytes = 0L;
        for (_underWay = 1; _underWay < pending.Length; _underWay++)
        {
            var last = pending[_underWay - 1];
            bytes += _context.Services.Scripts.Expand(last, link)?.Size ?? last.Bytes.Length;
            if (bytes > MaxPipelineBytes || MustWaitForReplies(pending[_underWay], pending[.._underWay]))
            {
                break;
            }
        }

        foreach (var request in pending[.._underWay])
        {
            if (request.WasSent)
            {
                _context.Services.Metrics.CountRepeat(request.MayWrite);
            }

            request.WasSent = true;
        }

        link.TellLoad(_context.Client.Load, _failover.Instance.Report);
        _writer.Write(link, _underWay);
    }

    /// <summary>
    /// SCRIPT can change what the proxy knows of scripts. EXEC must not run a command that the proxy refuses for its size. The waits of
    /// several wrong passwords would add up to a hang.
    /// </summary>
    private bool MustWaitForReplies(RelayedCommand request, ReadOnlySpan<RelayedCommand> underWay) =>
        _own.MayAnswer(request)
        || _failover.MustFenceBefore(request)
        || underWay[^1].Name == "SCRIPT"
        || (request.MayLogIn && underWay.ToArray().Any(earlier => earlier.MayLogIn))
        || (request.Name == "EXEC" && _context.Client.MayLackRoomFor(underWay));

    /// <summary>Takes what the link has received, or the reply of a hedge that was quicker.</summary>
    private void EndWait()
    {
        var remedy = _watch.End(out var winner);
        if (winner is not null)
        {
            // All commands under way were reads.
            _context.Attempts.NoteTried(_failover.Instance);
            _failover.Adopt(winner.Instance, winner.Link!);
            _underWay = 1;
            Accept(winner.Reply);
            return;
        }

        TakeReplies();
        if (_context.State == RelayState.Awaiting && (_failover.Link!.Problem is not null || remedy == Remedy.GiveUp))
        {
            Lose(_failover.Link.Goodbye, remedy);
        }
        else if (remedy == Remedy.GiveUp)
        {
            _context.Become(RelayState.GivingUp);
        }
    }

    private void TakeReplies()
    {
        var link = _failover.Link!;
        while (_context.State == RelayState.Awaiting && link.TryRead(out var reply))
        {
            if (AgeHeader.AsksForResend(reply.Span, link.Name))
            {
                _ages.NoteMissedDeadline();
                _writer.Write(link, _underWay);
            }
            else
            {
                Accept(reply);
            }
        }
    }

    private void Accept(ReadOnlyMemory<byte> reply)
    {
        Invariant.Check(_failover.Link is not null && _burst.First.Error is null);
        _context.Services.Scripts.Note(_burst.First, reply.Span, _failover.Link);
        _context.Client.Load = _failover.Link.Load;
        PassOn(_burst.First, reply);
        if (_context.Client.IsSubscribed)
        {
            _context.Listen(_failover.Link);
        }

        Settle(1);
        Advance(answeredBy: _failover.Link);
    }

    /// <summary>The present link has not run the command. So the client goes on with another one, which gets its new state.</summary>
    private void Replay(RelayedCommand request)
    {
        _failover.Release(isReusable: true);
        _context.Client.Load = request.MayWrite ? _context.Client.Load : null; // a receipt does not say what a read has found
        PassOn(request, request.RecordedReply);
        _context.Client.LoseLink();
        Advance();
    }

    private void PassOn(RelayedCommand request, ReadOnlyMemory<byte> reply)
    {
        _context.CloseIf(_context.Client.Queued is null && UnreadErrors.MustClose(request.Arguments, reply.Span));
        if (reply.Span.StartsWith("-OOM"u8))
        {
            _context.Note(ClientFailure.NoRoom);
        }

        var queued = _context.Client.Queued;
        if (request.IsOfProxy)
        {
            _context.CloseIf(reply.Span[0] == '-');
        }
        else if (_context.Client.TryNote(request, reply))
        {
            _context.Connection.Output.WriteReply(request, reply, queued);
        }
        else
        {
            RefuseForMemory();
        }
    }

    private void Lose(Goodbye? goodbye, Remedy remedy = Remedy.Wait)
    {
        var (hadNoRoom, isTooLarge) = (_failover.Link!.HadNoRoom, _failover.Link.WasReplyTooLarge);
        _context.CloseIf(goodbye?.Reason == GoodbyeReason.Dropped);
        var inDoubt = Math.Min(goodbye?.InDoubt ?? _underWay, _underWay);
        Settle(_underWay);
        _failover.Lose(inDoubt, goodbye, remedy);
        if (hadNoRoom && _burst.First.Error is null)
        {
            _burst.First.Place = null;
            var limit = _context.Services.Limits.BufferedBytes;
            _burst.First.Refused = Errors.Of(
                isTooLarge ? OperationException.ReadsTooMuch(limit) : OperationException.Busy(limit)
            );
            _burst.First.Error = _burst.First.Refused.Message;
        }
    }

    /// <summary>Notes that the first commands are no longer under way.</summary>
    private void Settle(int commands)
    {
        _ages.NoteRun(_burst.Pending[..commands]);
        _underWay -= commands;
        if (_underWay == 0)
        {
            _context.Become(RelayState.Routing);
        }
    }

    private void RefuseForMemory() => _own.Refuse(Errors.Of(OperationException.Busy(_context.Services.Limits.BufferedBytes)));

    private void Advance(Link? answeredBy = null)
    {
        _ages.NoteAnswered(_burst.First, answeredBy?.Name);
        _burst.Advance();
        _context.Attempts.Forget();
    }

    private void EndBurst()
    {
        if (
            _context.Attempts.Suspect is { } suspect
            && _failover.Link is not null
            && suspect != _failover.Instance
            && _watch.WasQuick
        )
        {
            _context.Services.Pool.Note(suspect, static (health, now) => health.NoteStrike(now));
        }

        _failover.Link?.Rest();
        _failover.EndBurst();
        _watch.EndBurst();
        _context.Attempts.EndBurst();
        _burst.Clear();
        _context.Become(RelayState.Idle);
    }
}
