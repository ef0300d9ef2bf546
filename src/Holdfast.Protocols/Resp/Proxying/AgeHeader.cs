using System.Buffers.Binary;
using System.Text;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary><c>PROXY AGE bytes</c> tells an instance how long the next commands have waited at the proxy.</summary>
/// <remarks>
/// The age lacks the time in transit, and the deadline bounds that time. A header that meets its deadline has no reply. For a late one, the
/// instance replies <see cref="ResendStatus"/>, and neither runs nor answers the commands.
/// </remarks>
/// <param name="Commands">The number of commands that it applies to. A header with 0 only changes the age of those that remain.</param>
/// <param name="Deadline">On the clock of <see cref="InstanceReport.Uptime"/>.</param>
public readonly record struct AgeHeader(int Commands, TimeSpan Age, TimeSpan Deadline)
{
    /// <summary>The three fields in little-endian order. The times are in units of 100 ns.</summary>
    private const int FieldBytes = sizeof(int) + sizeof(long) + sizeof(long);

    private static readonly TimeSpan s_maxAge = TimeSpan.FromDays(30);

    /// <summary>The size of the whole command.</summary>
    public static int Size => Start.Length + FieldBytes + "\r\n".Length;

    public Amendment Amendment => Commands == 0 ? Amendment.FromBits(Deadline.Ticks) : default;

    private static ReadOnlySpan<byte> Start => "*3\r\n$5\r\nPROXY\r\n$3\r\nAGE\r\n$20\r\n"u8;

    /// <summary>A header for the remaining commands of the last one.</summary>
    public static AgeHeader Amend(TimeSpan age, Amendment amendment) => new(Commands: 0, age, new(amendment.ToBits()));

    /// <summary>Clients do not know the name of their link, so no script can return this status.</summary>
    public static string ResendStatus(string link) => $"RESEND {link}";

    public static bool AsksForResend(ReadOnlySpan<byte> reply, string link) =>
        reply.StartsWith("+RESEND "u8) && Ascii.Equals(reply[1..^2], ResendStatus(link));

    /// <summary>Returns null for any other command.</summary>
    public static AgeHeader? Parse(Arguments command) =>
        command.Count == 3
        && command.Is(0, "PROXY"u8)
        && command.Is(1, "AGE"u8)
        && command[2].Span is { Length: FieldBytes } fields
            ? new(
                BinaryPrimitives.ReadInt32LittleEndian(fields),
                new(Math.Clamp(BinaryPrimitives.ReadInt64LittleEndian(fields[4..]), 0, s_maxAge.Ticks)),
                new(BinaryPrimitives.ReadInt64LittleEndian(fields[12..]))
            )
            : null;

    /// <param name="command">It has <see cref="Size"/> bytes.</param>
    public void Write(Span<byte> command)
    {
        Start.CopyTo(command);
        var fields = command[Start.Length..];
        BinaryPrimitives.WriteInt32LittleEndian(fields, Commands);
        BinaryPrimitives.WriteInt64LittleEndian(fields[4..], Age.Ticks);
        BinaryPrimitives.WriteInt64LittleEndian(fields[12..], Deadline.Ticks);
        "\r\n"u8.CopyTo(fields[FieldBytes..]);
    }
}
