using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>What <c>holdfast proxy</c> asks of an instance. docs/internals/decisions/proxy.md describes the exchange.</summary>
internal static class ProxyCommands
{
    /// <summary>The name of a link has so many hexadecimal digits.</summary>
    public const int NameLength = 32;

    /// <summary>No instance stays frozen for longer, and then goes on.</summary>
    private const long FenceTtlMs = 30 * TimeSpan.MillisecondsPerDay;

    private static readonly SearchValues<byte> s_digits = SearchValues.Create("0123456789abcdef"u8);

    private static readonly Subcommands s_subcommands = new(
        [new("PROBE", 2, ProbeAsync), new("RESET", 2, Reset), new("WINDOW", 4, OpenWindow), new("FENCE", 3, FenceAsync)],
        notOffered: ""
    );

    public static readonly Command[] Rows =
    [
        new("PROXY", s_subcommands, Traits.BeforeLogin | Traits.NeverQueued | Traits.NotInScripts | Traits.WhileSubscribed),
    ];

    /// <summary>
    /// <c>HELLO PROXY name</c>. It is no subcommand of PROXY, because 0.3.0 would report that to its operator for each connection.
    /// </summary>
    public static Reply OpenLink(Call call)
    {
        if (call.Client.Link is not null || call.Client.Pending.Queued is not null)
        {
            throw Errors.Syntax();
        }

        call.Client.Link = new ProxyLink(NameAt(call, 2));
        return Reply.String(call.Server.Report.Process);
    }

    /// <summary>Whether another instance might serve a command that has failed in this way.</summary>
    public static bool IsFailureOfInstance(Exception? failure) =>
        failure switch
        {
            null => false,
            CommandException error => error.Outcome == Outcome.Unavailable,
            OperationException error => error.Outcome is Outcome.Unavailable or Outcome.Fault,
            _ => true,
        };

    private static async ValueTask<Reply> ProbeAsync(Call call)
    {
        LinkOf(call).IsProbe = true;
        var sessions = call.Server.Sessions;
        var report = await call.Server.Report.ReadAsync() with
        {
            HasFences = sessions.Store.Supports(Need.Fences),
            NeedsLogin = !call.Client.Login.IsComplete,
            MaxValueBytes = sessions.Limits.CommandValueBytes.Most,
        };
        return Reply.String(report.ToJson());
    }

    /// <summary>Prepares the connection for another client of the proxy.</summary>
    private static Reply Reset(Call call)
    {
        LinkOf(call);
        call.Client.Reset();
        (call.Client.LibraryName, call.Client.LibraryVersion) = (null, null);
        return Reply.Ok;
    }

    private static Reply OpenWindow(Call call)
    {
        LinkOf(call).Fence.OpenWindow(after: call.IntegerAt(2, least: 0), until: call.IntegerAt(3, least: 0));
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

        var sessions = call.Server.Sessions;
        Change raise = new(ChangeKind.Put, Fence.KeyOf(NameAt(call, 2)))
        {
            Value = new("1"u8.ToArray()),
            EndsAtMs = sessions.Store.NowMs + FenceTtlMs,
            IsTombstone = true, // a logout is repeated on a full disk too
        };
        var outcome = await sessions.CommitAsync([raise]);
        return outcome == Outcome.Done ? Reply.Ok : throw OperationException.StorageFailed(outcome);
    }

    private static ProxyLink LinkOf(Call call) =>
        call.Client.Link ?? throw new CommandException("ERR PROXY is only for 'holdfast proxy'");

    private static string NameAt(Call call, int index) =>
        call.Arguments[index].Span is { Length: NameLength } name && !name.ContainsAnyExcept(s_digits)
            ? Encoding.ASCII.GetString(name)
            : throw Errors.Syntax();
}
