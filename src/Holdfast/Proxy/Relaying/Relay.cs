using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>Gets each command of one client its reply, in their order, from whichever instance can serve.</summary>
/// <remarks>Each client has a link of its own. So its commands keep their order, and no client waits behind another.</remarks>
internal sealed class Relay : IDisposable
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

    /// <summary>The commands that the link has got, and not answered.</summary>
    private int _underWay;

    /// <param name="client">The client's address, for the operator.</param>
    /// <param name="hasClosed">Whether the client has closed its side of the connection.</param>
    public Relay(ProxyServices services, ClientOutput output, Func<string> client, Func<bool> hasClosed)
    {
        _context = new(services, output, hasClosed);
        _burst = _context.Burst;
        _watch = new(_context);
        _failover = new(_context, _watch);
        _own = new(_context, _failover, client);
    }

    /// <summary>The commands that the next run answers.</summary>
    public Burst Burst => _burst;

    /// <inheritdoc cref="OwnReplies.HasQuit"/>
    public bool HasQuit => _own.HasQuit;

    public bool HasToken => _context.State.Handshake.Token is not null;

    public bool IsSubscribed => _context.State.IsSubscribed;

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
        while (!_burst.IsEmpty && !HasQuit)
        {
            if (_underWay == 0)
            {
                if (!OwnReplies.IsForProxy(_burst.First) && !(IsReady() || await TryGetReadyAsync()))
                {
                    GiveUp();
                }
                else if (_own.TryAnswer(_burst.First))
                {
                    Advance();
                }
                else
                {
                    AddToLink(_failover.Link!);
                }
            }
            else if (_failover.Link!.TryRead(out var reply))
            {
                Accept(reply);
                await (_context.Output.IsLarge ? _context.Output.SendAsync() : default);
            }
            else if (_failover.Link.Problem is not null)
            {
                Lose(_failover.Link.Goodbye);
            }
            else
            {
                await (_context.Output.IsLarge ? _context.Output.SendAsync() : default); // messages
                _watch.Begin(_failover.Instance, _failover.Link, _underWay);
                await _failover.Link.ExchangeAsync();
                _watch.End(out var winner);
                Adopt(winner);
            }
        }

        EndBurst();
    }

    /// <summary>Sends a subscriber its messages until it has a command, or quits. After a failure of its link, another one subscribes.</summary>
    /// <param name="command">Completes when the client has sent something.</param>
    /// <exception cref="IOException">The client is gone.</exception>
    public async Task ListenAsync(Task command)
    {
        Task check = Task.CompletedTask;
        while (!command.IsCompleted && !HasQuit)
        {
            // No reply is due, so this only hands on the messages.
            var hasStrayReply = _failover.Link?.TryRead(out _) is true;
            await _context.Output.SendAsync();
            if (hasStrayReply || _failover.Link?.Goodbye is { Reason: GoodbyeReason.Dropped })
            {
                _own.HasQuit = true;
            }
            else if (!_failover.IsFit(asksSocket: false) && _context.State.Queued is not null)
            {
                _own.HasQuit = true; // the instance would queue the command below
            }
            else if (!_failover.IsFit(asksSocket: false))
            {
                _burst.ArrivedAt = _context.Services.Time.GetTimestamp();
                _burst.Add(new Request(s_ping, s_pingBytes) { IsOfProxy = true });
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
        _failover.Dispose();
        _context.Dispose();
    }

    private bool IsReady() => !_context.Attempts.HasGivenUp && !MustFollow() && _failover.TryKeepLink();

    private bool MustFollow() => _context.Order.IsBehind && !_context.IsLate;

    /// <summary>Returns false if the first command gets an error.</summary>
    private async Task<bool> TryGetReadyAsync()
    {
        do
        {
            while (MustFollow())
            {
                // Otherwise only in an outage, or a hot key would stay a queue for ever.
                if (!_context.Services.Pool.Best.CanServe())
                {
                    _context.Order.HoldPlace();
                }

                using CancellationTokenSource timeout = new(_context.TimeLeft.Duration(), _context.Services.Time);
                await _watch.PauseAsync(_context.Order.FollowAsync(timeout.Token));
                _context.Attempts.HasGivenUp |= _context.HasClosed() && !_context.Services.Pool.Best.CanServe();
            }

            if ((_context.Attempts.HasGivenUp || !_failover.TryKeepLink()) && !await _failover.TryPrepareLinkAsync())
            {
                return false;
            }
        } while (MustFollow());

        return true;
    }

    /// <summary>Adds as many commands as may go together.</summary>
    private void AddToLink(Link link)
    {
        var pending = _burst.Pending;
        if (_burst.Repeat != Repeat.Freely && !_failover.Fencing.IsDue)
        {
            _failover.Fencing.AddWindow(link, _failover.Instance, pending.Length);
        }

        foreach (var request in pending)
        {
            if (_underWay > 0 && MustWaitForReplies(request, pending[.._underWay], link))
            {
                break;
            }

            if (_context.Services.Scripts.Expand(request, link) is { } expanded)
            {
                link.Add(expanded);
            }
            else
            {
                link.Add(request.Bytes.Span);
            }

            if (request.WasSent)
            {
                _context.Services.Metrics.CountRepeat(request.MayWrite);
            }

            request.WasSent = true;
            _underWay++;
        }
    }

    /// <summary>
    /// SCRIPT can change what the proxy knows of scripts. EXEC must not run a command that the proxy refuses for its size. The waits of
    /// several wrong passwords would add up to a hang.
    /// </summary>
    private bool MustWaitForReplies(Request request, ReadOnlySpan<Request> underWay, Link link) =>
        _own.MayAnswer(request)
        || _failover.MustFenceBefore(request)
        || underWay[^1].Name == "SCRIPT"
        || (request.MayLogIn && underWay.ToArray().Any(earlier => earlier.MayLogIn))
        || (request.Name == "EXEC" && _context.State.MayLackRoomFor(underWay))
        || link.UnsentBytes > MaxPipelineBytes;

    private void Accept(ReadOnlyMemory<byte> reply)
    {
        var (request, services) = (_burst.First, _context.Services);
        if (_failover.Link!.Process.Length == 0 && ProxyErrors.IsOldOutage(reply.Span))
        {
            _failover.Link.Abort(); // it goes on with the commands behind this one
            Lose(new(GoodbyeReason.Outage, InDoubt: _underWay));
            return;
        }

        _own.HasQuit |= _context.State.Queued is null && UnreadErrors.MustClose(request.Arguments, reply.Span);
        services.Scripts.Note(request, reply.Span, _failover.Link);
        var queued = _context.State.Queued;
        if (request.IsOfProxy)
        {
            _own.HasQuit |= reply.Span[0] == '-';
        }
        else if (_context.State.TryNote(request, reply))
        {
            _context.Output.Add(request, reply, queued);
        }
        else
        {
            RefuseForMemory();
        }

        if (_context.State.IsSubscribed)
        {
            _context.Listen(_failover.Link);
        }

        _underWay--;
        Advance();
    }

    private void Lose(Goodbye? goodbye)
    {
        var hadNoRoom = _failover.Link!.HadNoRoom;
        _own.HasQuit |= goodbye?.Reason == GoodbyeReason.Dropped;
        _failover.Lose(_underWay, goodbye);
        _underWay = 0;
        if (hadNoRoom && _burst.First.Error is null)
        {
            _burst.First.Error = Errors.Of(OperationException.Busy(_context.Services.Limits.BufferedBytes)).Message;
        }
    }

    /// <summary>Goes on with the link of a hedge that has answered first. All commands under way were reads.</summary>
    private void Adopt(Hedge? winner)
    {
        if (winner is not null)
        {
            _context.Attempts.NoteTried(_failover.Instance);
            _failover.Adopt(winner.Instance, winner.Link!);
            _underWay = 1;
            Accept(winner.Reply);
        }
    }

    private void GiveUp()
    {
        if (_failover.HasLostLogin)
        {
            // The client's library connects again, and shows the error of its login.
            _own.Refuse(Errors.NotLoggedIn());
            _own.HasQuit = true;
        }
        else
        {
            _own.GiveUp(_burst.First, _context.Attempts.Hopeless ?? ProxyErrors.Unavailable);
        }

        Advance();
    }

    private void RefuseForMemory() => _own.Refuse(Errors.Of(OperationException.Busy(_context.Services.Limits.BufferedBytes)));

    private void Advance()
    {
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
        _context.Order.Dispose();
        _context.Attempts.EndBurst();
        _burst.Clear();
    }
}
