using System.Buffers;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Sentinel;

/// <summary>Answers one connection to the Sentinel port. It does no I/O.</summary>
/// <param name="close">Closes the connection after the replies so far.</param>
internal sealed class SentinelDialog(SentinelQuestions questions, Action close)
{
    private static readonly Refusal s_data = new(
        RefusalKind.UnknownCommand,
        "it sends commands for sessions to redis.sentinel_port",
        "Configure the client for Sentinel, or give it redis.listen_port."
    );

    private readonly SentinelSubscriptions _subscriptions = new();
    private bool _isResp3;

    public void Answer(Arguments arguments, IBufferWriter<byte> output)
    {
        var name = arguments.WordAt(0);
        try
        {
            if (SentinelSubscriptions.Takes(name))
            {
                _subscriptions.Answer(arguments, _isResp3, output);
                return;
            }

            var reply = ReplyTo(name, arguments); // first, because HELLO changes the version
            new RespWriter(output, _isResp3).Write(reply);
        }
        catch (CommandException error)
        {
            Refuse(error, output);
        }
    }

    public void Refuse(CommandException error, IBufferWriter<byte> output)
    {
        if (error.Refusal is { } refusal)
        {
            questions.Report(refusal);
        }

        new RespWriter(output, _isResp3).Write(Reply.Error(error.Message));
    }

    private static CommandException Unknown(Arguments arguments) =>
        new(
            $"ERR unknown command '{UnknownCommands.Printable(arguments[0].Span)}': this is the Sentinel port of Holdfast",
            refusal: CommandTable.Find(arguments[0].Span) is { Operation: not Operation.None }
            && arguments.WordAt(0) != "PUBLISH"
            && !Probes.Include(arguments)
                ? s_data
                : null
        );

    /// <summary>The port tells only an address, so it takes any password. Some clients send that of the primary, and others their own.</summary>
    private Reply ReplyTo(string name, Arguments arguments) =>
        (name, arguments.Count) switch
        {
            ("SENTINEL", > 1) => questions.Answer(arguments),
            ("PING", 1 or 2) => Ping(arguments),
            ("HELLO", _) => Hello(arguments),
            ("AUTH", 2 or 3) => Reply.Ok,
            ("CLIENT", > 2) when arguments.WordAt(1) is "SETNAME" or "SETINFO" => Reply.Ok,
            ("ROLE", 1) => Reply.Array(Reply.String("sentinel"), Reply.Array(Reply.String(questions.Name))),
            ("INFO", _) => Reply.Verbatim(questions.Describe()),
            ("QUIT", _) => Quit(),
            _ => throw Unknown(arguments),
        };

    private Reply Ping(Arguments arguments)
    {
        var text = Reply.String(arguments.Count == 2 ? arguments[1] : default);
        return _subscriptions.Count > 0 && !_isResp3 ? Reply.Array(Reply.String("pong"), text)
            : arguments.Count == 2 ? text
            : Reply.Status("PONG");
    }

    private Reply Hello(Arguments arguments)
    {
        if (arguments.Count > 1)
        {
            _isResp3 = arguments.WordAt(1) switch
            {
                "2" => false,
                "3" => true,
                _ => throw new CommandException("NOPROTO unsupported protocol version"),
            };
        }

        return HelloReply.Of(_isResp3, id: 0, mode: "sentinel", role: "sentinel");
    }

    private Reply Quit()
    {
        close();
        return Reply.Ok;
    }
}
