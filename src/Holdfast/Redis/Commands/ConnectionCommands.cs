using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Commands;

/// <summary>The handshakes of clients.</summary>
internal static class ConnectionCommands
{
    public static readonly Command[] Rows =
    [
        new("AUTH", -2, Keys.None, Operation.None, Auth) { WorksBeforeLogin = true },
        new("HELLO", -1, Keys.None, Operation.None, Hello) { WorksBeforeLogin = true },
        new("QUIT", -1, Keys.None, Operation.None, Quit) { WorksBeforeLogin = true },
        new("PING", -1, Keys.None, Operation.None, Ping),
        new("ECHO", 2, Keys.None, Operation.None, Echo),
        new("SELECT", 2, Keys.None, Operation.None, Select),
        new("CLIENT", -2, Keys.None, Operation.None, Client),
        new("INFO", -1, Keys.None, Operation.None, Info),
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
        var version =
            arguments.Count > 1 ? Lives.NumberOf(arguments[1])
            : client.IsResp3 ? 3
            : 2;
        if (version is not (2 or 3))
        {
            throw new CommandException("NOPROTO unsupported protocol version");
        }

        if (arguments.Count > 4 && arguments.Is(2, "AUTH"u8))
        {
            LogIn(call, arguments[4]);
        }

        client.IsResp3 = client.Login.IsComplete ? version == 3 : throw Errors.NotLoggedIn();

        // Clients need all of these entries.
        (string Name, Reply Value)[] entries =
        [
            ("server", Reply.String("holdfast")),
            ("version", Reply.String(s_version)),
            ("proto", Reply.Integer(version.Value)),
            ("id", Reply.Integer(1)),
            ("mode", Reply.String("standalone")),
            ("role", Reply.String("master")),
            ("modules", Reply.Array()),
        ];
        return Reply.Map([.. entries.SelectMany(entry => new[] { Reply.String(entry.Name), entry.Value })]);
    }

    private static Reply Quit(Call call)
    {
        call.Client.HasQuit = true;
        return Reply.Ok;
    }

    private static Reply Ping(Call call) =>
        call.Arguments.Count switch
        {
            1 => s_pong,
            2 => Echo(call),
            _ => throw Errors.WrongArity(call.Command!),
        };

    private static Reply Echo(Call call) => Reply.String(call.Arguments[1]);

    private static Reply Select(Call call) =>
        Lives.NumberOf(call.Arguments[1]) == 0
            ? Reply.Ok
            : throw new CommandException("ERR DB index is out of range: there is only database 0");

    private static Reply Client(Call call) =>
        call.Arguments.Count > 2 && (call.Arguments.Is(1, "SETNAME"u8) || call.Arguments.Is(1, "SETINFO"u8))
            ? Reply.Ok
            : throw Errors.Unknown(call.Arguments[0].Span);

    private static Reply Info(Call call) => Reply.String($"# Server\r\nholdfast_version:{s_version}\r\n");

    private static void LogIn(Call call, ReadOnlyMemory<byte> token)
    {
        var login = call.Client.Login;
        if (!login.TakesTokens)
        {
            throw new CommandException("ERR Holdfast has no password: remove the password from the client's settings");
        }

        if (!login.TryLogIn(token.Span))
        {
            throw new CommandException("WRONGPASS invalid token", Outcome.NotLoggedIn);
        }
    }
}
