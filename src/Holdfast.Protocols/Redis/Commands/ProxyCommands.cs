using System.Buffers;
using System.Net;
using System.Text;
using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>What <c>holdfast proxy</c> asks of an instance. docs/internals/design/failover.md describes the exchange.</summary>
/// <remarks>
/// An instance cannot tell a proxy from another client. So it clamps each window, and <c>FenceQuota</c> limits the fences.
/// </remarks>
internal static class ProxyCommands
{
    /// <summary>No instance stays frozen for longer, and then goes on.</summary>
    private const long FenceTtlMs = 30 * TimeSpan.MillisecondsPerDay;

    private static readonly SearchValues<byte> s_digits = SearchValues.Create("0123456789abcdef"u8);

    private static readonly Refusal s_farWindow = new(
        RefusalKind.Limit,
        "PROXY WINDOW asks for timestamps more than 10 s ahead of this instance's clock",
        "Synchronize the clocks of all instances. If the client is no 'holdfast proxy', find out why it sends this command."
    );

    private static readonly Subcommands s_subcommands = new(
        [
            new("PROBE", 2, ProbeAsync),
            new("TRUNK", 2, BecomeTrunk),
            new("RESET", 2, Reset),
            new("CLIENT", -2, NameClient),
            new("LOADED", 3, TakeLoad),
            new("WINDOW", 4, OpenWindow),
            new("FENCE", 3, FenceAsync),
            new("RECEIPT", 3, ReadReceiptAsync),
            new("AGE", 3, AskForResend),
        ],
        notOffered: ""
    );

    public static readonly Command[] Rows =
    [
        new("PROXY", s_subcommands, Traits.BeforeLogin | Traits.NeverQueued | Traits.NotInScripts | Traits.WhileSubscribed),
    ];

    /// <summary>Runs <see cref="ProxyProtocol.Hello"/>. Returns null for any other HELLO.</summary>
    public static Reply? TryOpenLink(Call call)
    {
        if (call.Arguments.Count != 3 || !ProxyProtocol.IsHello(call.Arguments))
        {
            return null;
        }

        var (client, report, time) = (call.Client, call.Server.Report, call.Server.Sessions.Time);
        if (client.Dialect is ProxyLink || client.Pending.Queued is not null)
        {
            throw Errors.Syntax();
        }

        var name = NameAt(call, 2);
        ReceiptLog receipts = new(name);
        LinkInput input = new(
            time,
            report.Started,
            () => client.Waiting.HasClosed,
            CommandTable.Find,
            client.Waiting.Past,
            receipts
        );
        ProxyLink link = new(name, input, receipts);
        (client.Dialect, client.Waiting.Fence) = (link, link.Fence);
        return Reply.String(report.Process);
    }

    /// <summary><see cref="LinkInput"/> lets a header run only if it is late or malformed.</summary>
    private static Reply AskForResend(Call call) =>
        AgeHeader.Parse(call.Arguments) is { Commands: > 0 }
            ? Reply.Status(AgeHeader.ResendStatus(LinkOf(call).Name))
            : throw Errors.Syntax();

    private static async ValueTask<Reply> ProbeAsync(Call call)
    {
        LinkOf(call).IsProbe = true;
        var sessions = call.Server.Sessions;
        var report = await call.Server.Report.ReadAsync() with
        {
            HasFences = sessions.Store.Supports(Need.Fences),
            HasReceipts = sessions.Tombstones.AreAtomic,
            NeedsLogin = !call.Client.Login.IsComplete,
            MaxValueBytes = sessions.Limits.CommandValueBytes.Most,
            TakesClientAddress = true,
            ReportsLoads = true,
            TakesTrunks = call.Client.Connection.Wire.MayBecomeTrunk,
            Clients = call.Server.Report.ReadClients(call.Client.Login.IsComplete),
        };
        return Reply.String(report.ToJson());
    }

    private static Reply BecomeTrunk(Call call)
    {
        var (client, connection) = (call.Client, call.Client.Connection);
        connection.IsTrunk = connection.Wire.MayBecomeTrunk && client.Dialect is not ProxyLink && !client.Inbox.IsSubscribed;
        return connection.IsTrunk ? Reply.Ok : throw Errors.Syntax();
    }

    /// <summary>Prepares the connection for another client of the proxy.</summary>
    private static Reply Reset(Call call)
    {
        LinkOf(call);
        call.Client.Reset();
        (call.Client.LibraryName, call.Client.LibraryVersion) = (null, null);
        return Reply.Ok;
    }

    /// <summary>Any client can send this. So the address gives no right, and the operator always sees the connection's own beside it.</summary>
    private static Reply NameClient(Call call)
    {
        LinkOf(call);
        call.Client.NameProxiedClient(
            call.Arguments.Count switch
            {
                2 => null,
                3 when IPAddress.TryParse(call.Arguments[2].Span, out var address) => address,
                _ => throw Errors.Syntax(),
            }
        );
        return Reply.Ok;
    }

    /// <summary>Any client can send this, but it only decides about the saves of that same connection.</summary>
    private static Reply TakeLoad(Call call)
    {
        LinkOf(call).NoteKnown(call.Client.Notes.Load = LoadReport.Parse(call.Arguments[2].Span));
        return Reply.Ok;
    }

    /// <summary>Clamps the start of the window. An error would not stop the writes that are pipelined behind this command.</summary>
    private static Reply OpenWindow(Call call)
    {
        var (link, sessions) = (LinkOf(call), call.Server.Sessions);
        var (after, until) = (call.IntegerAt(2, least: 0), call.IntegerAt(3, least: 0));
        var latest = (sessions.Store.NowMs * TimeSpan.MicrosecondsPerMillisecond) + ProxyProtocol.FurthestAhead;
        if (after > latest)
        {
            sessions.Refusals.Report(s_farWindow, call.Client.Address);
        }

        link.Fence.OpenWindow(Math.Min(after, latest), until);
        return Reply.Ok;
    }

    /// <summary>Raises the fence of another link. The caller must be one that can have sent a write there.</summary>
    private static async ValueTask<Reply> FenceAsync(Call call)
    {
        LinkOf(call);
        if (!call.Client.Login.TryFindCaller(out var caller))
        {
            throw Errors.NotLoggedIn();
        }

        if (caller is not null && (caller.Rights & (Rights.Write | Rights.Delete)) == Rights.None)
        {
            throw Errors.Forbidden(caller, Rights.Write);
        }

        var outcome = await StoreFenceAsync(call.Server, caller, NameAt(call, 2));
        return outcome == Outcome.Done ? Reply.Ok : throw OperationException.StorageFailed(outcome);
    }

    /// <summary>A fence is an ordinary write. Where that is not possible, it counts as part of a logout, within the caller's quota.</summary>
    private static async ValueTask<Outcome> StoreFenceAsync(RedisServer server, Caller? caller, string name)
    {
        var sessions = server.Sessions;
        Change raise = new(ChangeKind.Put, Fence.KeyOf(name))
        {
            Value = new("1"u8.ToArray()),
            EndsAtMs = sessions.Store.NowMs + FenceTtlMs,
        };
        if (name == ProxyProtocol.TrialName)
        {
            return await sessions.Gate.CommitOnceAsync(raise); // always the same entry, so it needs no quota
        }

        var mayWrite = caller?.Rights.HasFlag(Rights.Write) is not false;
        return mayWrite && await sessions.Gate.CommitOnceAsync(raise) is not Outcome.OutOfSpace and var outcome
            ? outcome
            : await server.FenceQuota.StoreAsync(caller, () =>
                sessions.Gate.CommitOnceAsync(raise with { MayUseDiskReserve = true })
            );
    }

    /// <summary>The answer is final once that link's fence is raised. The name of the link is the credential for its replies.</summary>
    private static async ValueTask<Reply> ReadReceiptAsync(Call call)
    {
        LinkOf(call);
        if (!call.Client.Login.IsComplete)
        {
            throw Errors.NotLoggedIn();
        }

        var (key, calls) = (ReceiptLog.KeyOf(NameAt(call, 2)), call.Transaction.Calls);
        using var stored = calls.EntryOf(await calls.ReadAsync(key), key)?.Value;
        return Reply.String(stored is null ? Receipt.None.Encode() : stored.ToMemory().ToArray());
    }

    private static ProxyLink LinkOf(Call call) =>
        call.Client.Dialect as ProxyLink ?? throw new CommandException("ERR PROXY is only for 'holdfast proxy'");

    private static string NameAt(Call call, int index) =>
        call.Arguments[index].Span is { Length: ProxyProtocol.NameLength } name && !name.ContainsAnyExcept(s_digits)
            ? Encoding.ASCII.GetString(name)
            : throw Errors.Syntax();
}
