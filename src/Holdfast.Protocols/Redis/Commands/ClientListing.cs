using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Access;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using static System.FormattableString;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The subcommands of <c>CLIENT</c> that show and close the connections of this instance.</summary>
internal static class ClientListing
{
    private const string DefaultUser = "default";

    /// <summary>LIST shows other programs, so it needs the right of SCAN. KILL can end all clients, so it needs the right of FLUSHDB.</summary>
    public static Operation OperationOf(Arguments arguments) =>
        arguments.Is(1, "LIST"u8) ? Operation.List
        : arguments.Is(1, "KILL"u8) ? Operation.Flush
        : Operation.None;

    public static Reply Info(Call call) => Reply.Verbatim(LineOf(call.Client));

    /// <summary>A caller with key prefixes sees only its own connections.</summary>
    public static Reply List(Call call)
    {
        call.Client.Login.TryFindCaller(out var caller);
        var seesAll = caller is null || caller.FindMissing(Rights.List, []) == Rights.None;
        var clients = call.Server.Clients.All.Where(client => seesAll || UserOf(client) == caller!.Name);
        var arguments = call.Arguments;
        if (arguments.Count == 4 && arguments.Is(2, "TYPE"u8))
        {
            clients = clients.Where(TypeAt(arguments, 3));
        }
        else if (arguments.Count > 3 && arguments.Is(2, "ID"u8))
        {
            var ids = Enumerable
                .Range(3, arguments.Count - 3)
                .Select(index => call.IntegerAt(index, error: "ERR Invalid client ID"));
            clients = ids.Distinct().Join(clients, id => id, client => client.Id, (_, client) => client);
        }
        else if (arguments.Count != 2)
        {
            throw Errors.Syntax();
        }

        return Reply.Verbatim(string.Concat(clients.Select(LineOf)));
    }

    public static Reply Kill(Call call)
    {
        if (call.Arguments.Count == 3)
        {
            var address = TextAt(call.Arguments, 2);
            return Kill(call, [client => RemoteOf(client) == address]) > 0
                ? Reply.Ok
                : throw new CommandException("ERR No such client");
        }

        // Of two filters with the same name, the later one holds.
        Dictionary<string, Func<Client, bool>> filters = new() { ["SKIPME"] = client => client != call.Client };
        for (var index = 2; index < call.Arguments.Count; index += 2)
        {
            filters[call.Arguments.WordAt(index)] =
                index + 1 < call.Arguments.Count ? FilterAt(call, index) : throw Errors.Syntax();
        }

        return Reply.Integer(Kill(call, [.. filters.Values]));
    }

    private static int Kill(Call call, Func<Client, bool>[] filters) =>
        call.Server.Clients.All.Where(client => filters.All(holds => holds(client))).Count(client => client.Kill());

    private static Func<Client, bool> FilterAt(Call call, int index)
    {
        var (arguments, text) = (call.Arguments, TextAt(call.Arguments, index + 1));
        switch (arguments.WordAt(index))
        {
            case "ID":
                var id = call.IntegerAt(index + 1, least: 1, error: "ERR client-id should be greater than 0");
                return client => client.Id == id;
            case "TYPE":
                return TypeAt(arguments, index + 1);
            case "ADDR":
                return client => RemoteOf(client) == text;
            case "LADDR":
                return client => TextOf(client.Connection.Wire.Local) == text;
            case "USER" when text == DefaultUser || call.Client.Login.HasCaller(text):
                return client => UserOf(client) == text;
            case "USER":
                throw new CommandException($"ERR No such user '{UnknownCommands.Printable(arguments[index + 1].Span)}'");
            case "SKIPME" when arguments.Is(index + 1, "YES"u8):
                return client => client != call.Client;
            case "SKIPME" when arguments.Is(index + 1, "NO"u8):
                return _ => true;
            default:
                throw Errors.Syntax();
        }
    }

    private static Func<Client, bool> TypeAt(Arguments arguments, int index) =>
        arguments.WordAt(index) switch
        {
            "NORMAL" => client => !client.Inbox.IsSubscribed,
            "PUBSUB" => client => client.Inbox.IsSubscribed,
            "MASTER" or "REPLICA" or "SLAVE" => _ => false,
            _ => throw new CommandException($"ERR Unknown client type '{UnknownCommands.Printable(arguments[index].Span)}'"),
        };

    /// <summary>Another thread may be serving the client, so the fields can be from different moments.</summary>
    private static string LineOf(Client client)
    {
        var (topics, queued) = (client.Inbox.Subscriber?.Topics, client.Pending.Queued);
        var flags = string.Concat(
            client.Inbox.IsSubscribed ? "P" : "",
            queued is null ? "" : "x",
            client.Connection.Wire.Local is UnixDomainSocketEndPoint ? "U" : ""
        );
        string[] fields =
        [
            Invariant($"id={client.Id} addr={RemoteOf(client)} laddr={TextOf(client.Connection.Wire.Local)} name={client.Name}"),
            Invariant(
                $"age={(long)client.Age.TotalSeconds} idle={(long)client.IdleTime.TotalSeconds} flags={(flags.Length == 0 ? "N" : flags)}"
            ),
            Invariant($"db={client.Database} sub={Count(TopicKind.Channel)} psub={Count(TopicKind.Pattern)}"),
            Invariant($"ssub={Count(TopicKind.ShardChannel)} multi={queued?.Count ?? -1} cmd={CommandOf(client)}"),
            Invariant($"user={UserOf(client)} resp={(client.HasAskedForResp3 ? 3 : 2)}"),
            $"lib-name={client.LibraryName} lib-ver={client.LibraryVersion}",
        ];
        return $"{string.Join(' ', fields)}\n";

        int Count(TopicKind kind) => topics?.CountOf(kind) ?? 0;
    }

    private static string CommandOf(Client client) =>
        client.LastCommand switch
        {
            (null, _) => "NULL",
            (var name, null) => name.ToLowerInvariant(),
            var (name, subcommand) => $"{name}|{subcommand}".ToLowerInvariant(),
        };

    private static string UserOf(Client client) =>
        client.Login.TryFindCaller(out var caller) ? caller?.Name ?? DefaultUser : DefaultUser;

    /// <summary>The client of a Unix socket has no address of its own.</summary>
    private static string RemoteOf(Client client) =>
        TextOf(client.Connection.Wire.Local is UnixDomainSocketEndPoint ? client.Connection.Wire.Local : client.Remote);

    private static string TextOf(EndPoint? address) =>
        address switch
        {
            IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped =>
                $"{new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port)}",
            UnixDomainSocketEndPoint => $"{address}:0",
            _ => $"{address}",
        };

    private static string TextAt(Arguments arguments, int index) => Encoding.UTF8.GetString(arguments[index].Span);
}
