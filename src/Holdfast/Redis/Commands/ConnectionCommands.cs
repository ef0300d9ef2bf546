using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Commands;

/// <summary>The handshakes of clients.</summary>
internal static class ConnectionCommands
{
    private const Traits Handshake = Traits.BeforeLogin | Traits.NotInScripts;

    public static readonly Command[] Rows =
    [
        new("AUTH", -2, Keys.None, Operation.None, Auth, Handshake),
        new("HELLO", -1, Keys.None, Operation.None, Hello, Handshake),
        new("QUIT", -1, Keys.None, Operation.None, Quit, Handshake | Traits.NeverQueued),
        new("RESET", 1, Keys.None, Operation.None, Reset, Handshake | Traits.NeverQueued),
        new("PING", -1, Keys.None, Operation.None, PingAsync),
        new("ECHO", 2, Keys.None, Operation.None, Echo),
        new("CLIENT", ClientSubcommands.Table, Traits.NotInScripts),
    ];

    private static readonly string s_version = BuildInfo.Version.Split('+')[0];
    private static readonly Reply s_pong = Reply.Status("PONG");

    private static Reply Auth(Call call)
    {
        var count = call.Arguments.Count;
        LogIn(call, count <= 3 ? call.Arguments[count - 1] : throw Errors.WrongArity(call.Command!));
        return Reply.Ok;
    }

    private static Reply Hello(Call call)
    {
        var (arguments, client) = (call.Arguments, call.Client);
        if (arguments.Count == 3 && arguments.Is(1, "PROXY"u8))
        {
            return ProxyCommands.OpenLink(call);
        }

        long version = client.IsResp3 ? 3 : 2;
        if (arguments.Count > 1)
        {
            version = call.IntegerAt(1, error: "ERR Protocol version is not an integer or out of range");
        }

        if (version is not (2 or 3))
        {
            throw new CommandException("NOPROTO unsupported protocol version");
        }

        ApplyHelloOptions(call);
        client.HasAskedForResp3 = client.IsResp3 = client.Login.IsComplete ? version == 3 : throw Errors.NotLoggedIn();

        // Clients need all of these entries.
        (string Name, Reply Value)[] entries =
        [
            ("server", Reply.String("holdfast")),
            ("version", Reply.String(s_version)),
            ("proto", Reply.Integer(version)),
            ("id", Reply.Integer(client.Id)),
            ("mode", Reply.String("standalone")),
            ("role", Reply.String("master")),
            ("modules", Reply.Array()),
        ];
        return Reply.Map([.. entries.SelectMany(entry => new[] { Reply.String(entry.Name), entry.Value })]);
    }

    /// <summary>As in Redis 7.0, an option holds even if a later one is wrong.</summary>
    private static void ApplyHelloOptions(Call call)
    {
        var arguments = call.Arguments;
        for (var index = 2; index < arguments.Count; index++)
        {
            if (arguments.Is(index, "AUTH"u8) && index + 2 < arguments.Count)
            {
                LogIn(call, arguments[index += 2]);
            }
            else if (arguments.Is(index, "SETNAME"u8) && index + 1 < arguments.Count)
            {
                call.Client.Name = ClientSubcommands.ParseName(arguments[++index].Span);
            }
            else
            {
                throw new CommandException(
                    $"ERR Syntax error in HELLO option '{UnknownCommands.Printable(arguments[index].Span)}'"
                );
            }
        }
    }

    private static Reply Quit(Call call)
    {
        call.Client.HasQuit = true;
        return Reply.Ok;
    }

    /// <summary>An outage that commands wait for does not count: a client that checks its connections would drop them all.</summary>
    private static async ValueTask<Reply> PingAsync(Call call)
    {
        if (call.Arguments.Count > 2)
        {
            throw Errors.WrongArity(call.Command!);
        }

        if (!await call.Server.Storage.HasAnsweredAsync())
        {
            throw Errors.Loading();
        }

        if (call.Server.Storage.LeftPool is not null)
        {
            throw OperationException.StorageFailed(Outcome.Unavailable);
        }

        return call.Arguments.Count == 1 ? s_pong : Echo(call);
    }

    private static Reply Echo(Call call) => Reply.String(call.Arguments[1]);

    private static Reply Reset(Call call)
    {
        call.Client.Reset();
        return Reply.Status("RESET");
    }

    private static void LogIn(Call call, ReadOnlyMemory<byte> token)
    {
        var login = call.Client.Login;
        if (!login.TakesTokens)
        {
            throw new CommandException(
                "ERR Holdfast has no password: remove the password from the client's settings",
                refusal: new(
                    RefusalKind.Right,
                    "it has a password, but access.file is not set",
                    "Remove the password, or set access.file."
                )
            );
        }

        if (!login.TryLogIn(token.Span))
        {
            throw new CommandException("WRONGPASS invalid token", Outcome.NotLoggedIn, Refusal.NotLoggedIn);
        }
    }
}
