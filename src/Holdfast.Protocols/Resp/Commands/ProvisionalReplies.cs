using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>The replies that take a new connection through its handshake while nobody can check that handshake.</summary>
/// <remarks>
/// redis-py 8 gives up after 5 seconds of silence, and Django then deletes the cookie. A <see cref="WaitingPush"/> breaks the silence. A push is
/// safe only for known libraries, and a client names its library at the end of the handshake. So a proxy without an instance, and an
/// instance whose store is still opening, answer these steps. They repeat the <see cref="Handshake"/> before any other command runs.
/// If that fails, as with a wrong password, the client gets an error and is disconnected.
/// </remarks>
public static class ProvisionalReplies
{
    /// <summary>After a shorter gap, the client gets the true reply.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    /// <summary>No password or name is longer. The limit also bounds what a stranger can make the server remember.</summary>
    private const int LongestWord = 1024;

    private static readonly byte[] s_ok = Encode(Reply.Ok);
    private static readonly byte[] s_hello = Encode(HelloReply.Of(isResp3: true, id: 0, mode: "standalone", role: "master"));

    private static readonly byte[] s_noNotifications = Encode(
        Reply.Error("ERR unknown subcommand 'MAINT_NOTIFICATIONS'. Try CLIENT HELP.")
    );

    /// <summary>Returns null if the command must wait for its true reply.</summary>
    /// <param name="before">The connection's handshake so far.</param>
    public static byte[]? For(Arguments command, Handshake before)
    {
        if (command.Is(0, "HELLO"u8))
        {
            var logsIn = command.Count == 5 && command.Is(2, "AUTH"u8) && command[4].Length <= LongestWord;
            return before == Handshake.None && command.Is(1, "3"u8) && (command.Count == 2 || logsIn) ? s_hello : null;
        }

        if (command.Count < 3 || !command.Is(0, "CLIENT"u8) || !before.IsResp3 || before.SkipsPushes)
        {
            return null;
        }

        return command.WordAt(1) switch
        {
            "MAINT_NOTIFICATIONS" => s_noNotifications,
            "SETNAME" when command.Count == 3 && IsName(command[2].Span) => s_ok,
            "SETINFO" when command.Count == 4 && command.WordAt(2) is "LIB-NAME" or "LIB-VER" && IsName(command[3].Span) => s_ok,
            _ => null,
        };
    }

    private static bool IsName(ReadOnlySpan<byte> word) =>
        word.Length <= LongestWord && !word.ContainsAnyExceptInRange((byte)'!', (byte)'~');

    private static byte[] Encode(in Reply reply)
    {
        using OutputBuffer output = new();
        new RespWriter(output, isResp3: true).Write(reply);
        return output.Bytes.ToArray();
    }
}
