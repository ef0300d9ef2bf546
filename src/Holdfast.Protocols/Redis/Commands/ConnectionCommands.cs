using System.Text;
using Holdfast.Access;
using Holdfast.Health;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The handshakes of clients.</summary>
internal static class ConnectionCommands
{
    private const Traits Handshake = Traits.BeforeLogin | Traits.NotInScripts;
    private const string WrongPassword = "WRONGPASS invalid username-password pair or user is disabled.";

    private const string NoPassword =
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?";

    public static readonly Command[] Rows =
    [
        new("AUTH", -2, Keys.None, Operation.None, AuthAsync, Handshake),
        new("HELLO", -1, Keys.None, Operation.None, HelloAsync, Handshake),
        new("QUIT", -1, Keys.None, Operation.None, Quit, Handshake | Traits.NeverQueued | Traits.WhileSubscribed),
        new("RESET", 1, Keys.None, Operation.None, ResetAsync, Handshake | Traits.NeverQueued | Traits.WhileSubscribed),
        new("PING", -1, Keys.None, Operation.None, PingAsync, Traits.WhileSubscribed),
        new("ECHO", 2, Keys.None, Operation.None, Echo),
        new("CLIENT", ClientSubcommands.Table, Traits.NotInScripts) { OperationOf = ClientListing.OperationOf },
    ];

    private static readonly Reply s_pong = Reply.Status("PONG");

    private static readonly Refusal s_needlessPassword = new(
        RefusalKind.Right,
        "it has a password, but neither redis.password nor access.file is set",
        "Set redis.password to the application's password, or remove it there."
    )
    {
        IsOnlyWarning = true,
    };

    private static async ValueTask<Reply> AuthAsync(Call call)
    {
        var count = call.Arguments.Count;
        await LogInAsync(call, count <= 3 ? count - 1 : throw Errors.Syntax(), hasUser: count == 3);
        return Reply.Ok;
    }

    private static async ValueTask<Reply> HelloAsync(Call call)
    {
        var (arguments, client) = (call.Arguments, call.Client);
        if (ProxyCommands.TryOpenLink(call) is { } opened)
        {
            return opened;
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

        await ApplyHelloOptionsAsync(call);
        client.HasAskedForResp3 = client.IsResp3 = client.Login.IsComplete ? version == 3 : throw Errors.NotLoggedIn();
        return HelloReply.Of(client.IsResp3, client.Id, mode: "standalone", role: "master");
    }

    /// <summary>As in Redis 7.0, an option holds even if a later one is wrong.</summary>
    private static async ValueTask ApplyHelloOptionsAsync(Call call)
    {
        var arguments = call.Arguments;
        for (var index = 2; index < arguments.Count; index++)
        {
            if (arguments.Is(index, "AUTH"u8) && index + 2 < arguments.Count)
            {
                await LogInAsync(call, index += 2, hasUser: true);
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
        call.Client.Connection.Close();
        return Reply.Ok;
    }

    /// <summary>An outage that commands wait for does not count: a client that checks its connections would drop them all.</summary>
    private static async ValueTask<Reply> PingAsync(Call call)
    {
        if (call.Arguments.Count > 2)
        {
            throw Errors.WrongArity(call.Command!);
        }

        if (!await call.Server.Storage.Probe.HasAnsweredAsync())
        {
            throw Errors.Loading();
        }

        if (call.Server.Storage.LeftPool is not null)
        {
            throw OperationException.StorageFailed(Outcome.Unavailable);
        }

        if (call.IsFromSubscriber)
        {
            return Reply.Array(Reply.String("pong"), call.Arguments.Count == 1 ? Reply.String("") : Echo(call));
        }

        return call.Arguments.Count == 1 ? s_pong : Echo(call);
    }

    private static Reply Echo(Call call) => Reply.String(call.Arguments[1]);

    private static async ValueTask<Reply> ResetAsync(Call call)
    {
        if (call.Client.Inbox.Subscriber is { Topics.Count: > 0 } subscriber)
        {
            // As after UNSUBSCRIBE, no instance counts the subscriber once it has the reply.
            await call.Server.Sessions.Broker.ChangeAsync(subscriber, subscriber.Topics.Ending(), call.Client.Waiting.Stopped);
        }

        call.Client.Reset();
        return Reply.Status("RESET");
    }

    /// <param name="index">That of the password. The name of the user, if there is one, stands before it.</param>
    private static async ValueTask LogInAsync(Call call, int index, bool hasUser)
    {
        var client = call.Client;
        if (!client.Login.TakesTokens)
        {
            // The user 'default' of a Redis without a password takes any.
            if (!hasUser || !call.Arguments[index - 1].Span.SequenceEqual("default"u8))
            {
                throw new CommandException(hasUser ? WrongPassword : NoPassword, refusal: s_needlessPassword);
            }

            return;
        }

        var user =
            hasUser && call.Arguments[index - 1] is { Length: <= AccessList.MaxNameLength } name
                ? Encoding.Latin1.GetString(name.Span)
                : null;
        LoginAttempt attempt = new(client.Remote?.Address, user, client.Address);
        var isRight = client.Login.TryLogIn(call.Arguments[index].Span, attempt, out var wait);
        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, call.Server.Sessions.Time);
        }

        if (!isRight)
        {
            // The rest of a pipeline of guesses would wait for nobody, or hold up the stop.
            var isEnding = client.Waiting.HasClosed || call.Server.Storage.Phase == ServicePhase.Draining;
            if (wait > TimeSpan.Zero && isEnding)
            {
                client.Connection.Close();
            }

            call.Server.Sessions.Users.NoteRefused(client.Address, call.Arguments[index].Span);
            throw new CommandException(WrongPassword, Outcome.NotLoggedIn, Refusal.NotLoggedIn);
        }
    }
}
