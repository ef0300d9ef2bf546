using System.Buffers;
using System.Text;
using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Sentinel;

/// <summary>
/// The channels of one connection to the Sentinel port. Clients wait there for <c>+switch-master</c>. No message ever comes, because
/// a server names only itself.
/// </summary>
internal sealed class SentinelSubscriptions
{
    private const int MaxNames = 32;
    private const int MaxNameBytes = 128;

    private readonly List<string> _channels = [];
    private readonly List<string> _patterns = [];

    public int Count => _channels.Count + _patterns.Count;

    public static bool Takes(string command) => command is "SUBSCRIBE" or "PSUBSCRIBE" or "UNSUBSCRIBE" or "PUNSUBSCRIBE";

    /// <summary>Writes a confirmation for each name.</summary>
    /// <exception cref="CommandException">A subscription has no name, or exceeds a limit.</exception>
    public void Answer(Arguments arguments, bool isResp3, IBufferWriter<byte> output)
    {
        var command = arguments.WordAt(0).ToLowerInvariant();
        var own = command[0] == 'p' ? _patterns : _channels;
        List<string> names = [.. arguments.From(1).Select(name => Encoding.Latin1.GetString(name.Span))];
        if (command is "subscribe" or "psubscribe")
        {
            Check(command, names, added: names.Except(own).Count());
            foreach (var name in names)
            {
                own.Remove(name);
                own.Add(name);
                Confirm(Reply.String(name));
            }
        }
        else if (names.Count + own.Count == 0)
        {
            Confirm(Reply.Null);
        }
        else
        {
            foreach (var name in names.Count > 0 ? names : [.. own])
            {
                own.Remove(name);
                Confirm(Reply.String(name));
            }
        }

        void Confirm(Reply name)
        {
            RespWriter writer = new(output, isResp3);
            output.Write(isResp3 ? ">3\r\n"u8 : "*3\r\n"u8);
            writer.Write(Reply.String(command));
            writer.Write(name);
            writer.Write(Reply.Integer(Count));
        }
    }

    private void Check(string command, List<string> names, int added)
    {
        if (names.Count == 0)
        {
            throw new CommandException($"ERR wrong number of arguments for '{command}' command");
        }

        if (Count + added > MaxNames || names.Exists(name => name.Length > MaxNameBytes))
        {
            Refusal refusal = new(
                RefusalKind.Limit,
                $"a connection to the Sentinel port may have {MaxNames} subscriptions of {MaxNameBytes} bytes",
                "Give the application's own subscribers redis.listen_port."
            );
            throw new CommandException($"ERR {refusal.Cause}", refusal: refusal);
        }
    }
}
