using System.Globalization;
using System.Net;
using System.Text;
using Holdfast.Limiting;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Sentinel;

/// <summary><c>SENTINEL</c>, as the only Sentinel of a primary without replicas answers it.</summary>
/// <param name="Name"><c>redis.sentinel_name</c>.</param>
/// <param name="Primary">The Redis port of this same server, as the client reaches it.</param>
/// <param name="Report">Tells the operator of a refusal.</param>
internal sealed record SentinelQuestions(string Name, DnsEndPoint Primary, Action<Refusal> Report)
{
    private const string NoSuchPrimary = "ERR No such master with that name";

    private static readonly Refusal s_otherName = new(
        RefusalKind.UnknownCommand,
        "it asks the Sentinel port for another name than redis.sentinel_name",
        "Set redis.sentinel_name to the name in the client's settings."
    );

    private static readonly Refusal s_management = new(
        RefusalKind.UnknownCommand,
        "the Sentinel port only names the primary, and cannot be managed",
        "To send new clients to another instance, run 'holdfast depool'."
    );

    private string Port => Primary.Port.ToString(CultureInfo.InvariantCulture);

    /// <exception cref="CommandException">The subcommand is unknown, or is about another primary.</exception>
    public Reply Answer(Arguments arguments) =>
        (arguments.WordAt(1), arguments.Count) switch
        {
            ("GET-MASTER-ADDR-BY-NAME", 3) => IsOwn(arguments[2].Span)
                ? Reply.Array(Reply.String(Primary.Host), Reply.String(Port))
                : Reply.NullArray,
            ("MASTERS", 2) => Reply.Array(DescribePrimary()),
            ("MASTER", 3) => IsOwn(arguments[2].Span) ? DescribePrimary() : throw new CommandException(NoSuchPrimary),
            ("REPLICAS" or "SLAVES" or "SENTINELS", 3) => IsOwn(arguments[2].Span)
                ? Reply.Array()
                : throw new CommandException(NoSuchPrimary),
            _ => throw new CommandException(
                $"ERR unknown subcommand or wrong number of arguments for '{UnknownCommands.Printable(arguments[1].Span)}'",
                refusal: s_management
            ),
        };

    /// <summary>The text of <c>INFO</c>. StackExchange.Redis knows a Sentinel by its mode.</summary>
    public string Describe() =>
        $"# Server\r\nredis_version:{ServerInfo.RedisVersion}\r\nredis_mode:sentinel\r\n\r\n# Sentinel\r\nsentinel_masters:1\r\n"
        + $"master0:name={Name},status=ok,address={Primary.Host}:{Port},slaves=0,sentinels=1\r\n";

    private bool IsOwn(ReadOnlySpan<byte> name)
    {
        var isOwn = Ascii.Equals(name, Name);
        if (!isOwn)
        {
            Report(s_otherName);
        }

        return isOwn;
    }

    private Reply DescribePrimary()
    {
        (string Name, string Value)[] fields =
        [
            ("name", Name),
            ("ip", Primary.Host),
            ("port", Port),
            ("runid", ""),
            ("flags", "master"),
            ("role-reported", "master"),
            ("num-slaves", "0"),
            ("num-other-sentinels", "0"),
            ("quorum", "1"),
        ];
        return Reply.Map([.. fields.SelectMany(one => new[] { Reply.String(one.Name), Reply.String(one.Value) })]);
    }
}
