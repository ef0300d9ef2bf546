using System.Globalization;
using System.Text;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>Why an instance ends its connection to a proxy. The numbers go over the wire.</summary>
public enum GoodbyeReason
{
    /// <summary>The instance stops, or has left the pool.</summary>
    Closing = 0,

    /// <summary>The storage was away for the first unanswered command.</summary>
    Outage = 1,

    /// <summary>The first unanswered command has failed, and waiting would not help.</summary>
    Failure = 2,

    /// <summary>A write has needed a later timestamp than its window allows.</summary>
    Late = 3,

    /// <summary>The client is a subscriber that has missed messages, and must be disconnected.</summary>
    Dropped = 4,

    /// <summary>The store cannot take the <see cref="Receipt"/> that the proxy has asked for, as on a full disk.</summary>
    NoReceipt = 5,
}

/// <summary>The last message of an instance to a proxy. It is a push message in both versions of the protocol, so no reply looks like it.</summary>
/// <param name="InDoubt">So many of the unanswered commands may have taken effect. Those behind them have not run.</param>
/// <param name="Timestamp">What the late write has needed.</param>
/// <param name="Error">What a client without a proxy would get for the first unanswered command.</param>
public sealed record Goodbye(GoodbyeReason Reason, int InDoubt = 0, long Timestamp = 0, string Error = "")
{
    private const string Start = ">5\r\n+goodbye\r\n";

    /// <summary>Returns null for another push message.</summary>
    public static Goodbye? Parse(ReadOnlySpan<byte> push) =>
        push.StartsWith(">5"u8)
        && Encoding.Latin1.GetString(push) is var text
        && text.StartsWith(Start, StringComparison.Ordinal)
        && text[Start.Length..].Split("\r\n")
            is [[':', .. var reason], [':', .. var inDoubt], [':', .. var timestamp], ['+', .. var error], ""]
        && int.TryParse(reason, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && int.TryParse(inDoubt, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && long.TryParse(timestamp, NumberStyles.None, CultureInfo.InvariantCulture, out var needed)
            ? new((GoodbyeReason)number, count, needed, error)
            : null;

    public byte[] ToBytes() =>
        Encoding.Latin1.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{Start}:{(int)Reason}\r\n:{InDoubt}\r\n:{Timestamp}\r\n+{Error}\r\n")
        );
}
