using System.Text;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Proxy.Relaying;

/// <summary>The replies that come from the proxy, and not from an instance.</summary>
internal sealed class OwnReplies(RelayContext context, Failover failover)
{
    private static readonly Arguments s_discard = Arguments.Of("DISCARD");
    private static readonly byte[] s_ok = "+OK\r\n"u8.ToArray();

    private ClientState Client => context.Client;

    /// <summary>Whether no instance may get the command. A client could otherwise change the fence or the window of its link.</summary>
    public static bool IsForProxy(RelayedCommand request) =>
        request.Command?.Name is "QUIT" or "PROXY" || ProxyProtocol.IsHello(request.Arguments);

    /// <summary>Whether the proxy answers a command, or may do so once those before it have their replies.</summary>
    public bool MayAnswer(RelayedCommand request) =>
        request.Error is not null
        || !request.RecordedReply.IsEmpty
        || (request.Name == "EXEC" && Client.IsTransactionLost)
        || IsForProxy(request)
        || LacksDatabase(request)
        || Client.Caching.Blocks(request.Command, request.Arguments);

    /// <summary>Returns false if an instance must answer the command.</summary>
    public bool TryAnswer(RelayedCommand request)
    {
        if (request.Name == "QUIT")
        {
            Write(Reply.Ok);
            context.Become(RelayState.Closing);
        }
        else if (IsForProxy(request))
        {
            Fail(request, ProxyErrors.OwnCommand);
        }
        else if (LacksDatabase(request))
        {
            ReportAndFail(request, RefusedSelect.Error());
        }
        else if (Client.Caching.Blocks(request.Command, request.Arguments))
        {
            Client.Caching.NoteBlocked(request.Command!, request.Arguments, isInTransaction: Client.Queued is not null);
            ReportAndFail(request, CachingRequest.Error());
        }
        else if (request.Refused is { } refused && request.Error == refused.Message)
        {
            ReportAndFail(request, refused);
        }
        else if (request.Error is { } error)
        {
            CountAndFail(request, error);
        }
        else if (request.Name == "EXEC" && Client is { IsTransactionLost: true, Queued: not null })
        {
            context.Services.Metrics.CountLostTransaction();
            Write(Client.LostExec);
            EndTransaction();
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Answers a command that no instance could serve. There is no link.</summary>
    public void GiveUp(RelayedCommand request, string error)
    {
        // At an instance these never fail in an outage, and a pipeline relies on that.
        var needsNoInstance = request.Name switch
        {
            "MULTI" or "UNWATCH" => Client.Queued is null,
            "DISCARD" => Client.Queued is not null,
            "SELECT" => Client.Queued is null && Integers.Parse(request.Arguments[1].Span) is >= 0 and < Databases.MaxCount,

            // A logout behind it needs the login. An instance checks the password when it gets that logout.
            "AUTH" or "HELLO" => Client.Queued is null && context.Connection.HasHungUp,
            _ => false,
        };
        if (request.IsOfProxy)
        {
            context.Become(RelayState.Closing); // its library subscribes again, and so learns of the gap
        }
        else if (needsNoInstance)
        {
            Client.IsProvisional |= request.MayLogIn;
            Client.TryNote(request, s_ok);
            Write(Reply.Ok);
        }
        else
        {
            CountAndFail(request, request.Error ?? error);
        }
    }

    /// <summary>Answers with a refusal, of which the operator learns.</summary>
    public void Refuse(CommandException error)
    {
        if (error.Refusal is { } refusal)
        {
            context.Services.Refusals.Report(refusal, context.Connection.Address, context.IsLoggedIn);
        }

        Client.Spoil();
        Write(Reply.Error(error.Message));
    }

    /// <summary>A new link knows nothing of a SELECT that was refused earlier.</summary>
    private bool LacksDatabase(RelayedCommand request) => RefusedSelect.Blocks(request.Command, Client.Handshake.Database);

    private void ReportAndFail(RelayedCommand request, CommandException error)
    {
        context.Services.Refusals.Report(error.Refusal!, context.Connection.Address, context.IsLoggedIn);
        Fail(request, error.Message);
    }

    private void CountAndFail(RelayedCommand request, string error)
    {
        if (request.Name is "DEL" or "UNLINK" && context.HasGivenUp() && context.Connection.HasHungUp)
        {
            KeepLogout(request);
        }

        context.Services.NoteFailedCommand(request.Command, error);
        context.Note(ClientFailure.NotServed);
        Fail(request, error);
    }

    private void KeepLogout(RelayedCommand request)
    {
        // A delete within a transaction must not run without the other commands.
        if (Client.Queued is not null || !context.HasSentLogin || LacksDatabase(request))
        {
            return;
        }

        // Some frameworks delete a session in the pipeline that saves it. Alone, that delete would log the user out.
        var saved = context
            .Burst.Pending.ToArray()
            .Where(later => later.Name.Length > 0 && later.Operation.HasFlag(Operation.Write))
            .SelectMany(save => save.NamedKeys())
            .Select(key => Databases.KeyOf(0, key))
            .ToHashSet();
        Arguments rest = new([
            request.Arguments[0],
            .. request.NamedKeys().Where(key => !saved.Contains(Databases.KeyOf(0, key))),
        ]);
        if (rest.Count > 1)
        {
            LeftDelete delete = new(context.Services, Client.Handshake, rest.Copy());
            context.Services.LeftLogouts.Add(delete.Bytes, context.Connection.Address, delete.TryRunAsync);
        }
    }

    private void Fail(RelayedCommand request, string error)
    {
        Write(Reply.Error(error));
        if (request.Name == "EXEC" && Client.Queued is { } queued)
        {
            // Nobody knows which database or login the connection has now.
            context.CloseIf(error == ProxyErrors.InDoubt && queued.Any(ClientState.MayChangeConnection));
            EndTransaction();
        }
        else if (request.Name == "SELECT" && Client.Queued is null)
        {
            Client.TryNote(request, Encoding.Latin1.GetBytes($"-{error}"));
        }
        else if (request.Name == "WATCH" && Client.Queued is null)
        {
            Client.FailWatch();
        }
        else
        {
            context.CloseIf(
                Client.Queued is null && UnreadErrors.MustClose(request.Arguments, Encoding.Latin1.GetBytes($"-{error}"))
            );
            Client.Spoil();
        }
    }

    private void EndTransaction()
    {
        failover.Link?.AddOwn(s_discard);
        Client.EndTransaction();
    }

    private void Write(in Reply reply) => new RespWriter(context.Connection.Output, Client.Handshake.IsResp3).Write(reply);
}
