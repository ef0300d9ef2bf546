using static System.FormattableString;

namespace Holdfast.Telemetry.Writers;

/// <summary>Who has written most, for the operator.</summary>
/// <param name="Seconds">The time that it covers.</param>
/// <param name="Top">The addresses with the most writes, and then the sums of the others. Together they have all writes.</param>
/// <param name="Hints">Where to look for a client whose own address is not known here.</param>
public sealed record WriterReport(double Seconds, IReadOnlyList<WriterView> Top, IReadOnlyList<string> Hints)
{
    public const int MaxAddresses = 10;
    public const int MaxRests = 3;

    private const string ProxyHint =
        "A proxy counts its own clients: run 'holdfast status --proxy' on the machine with its address.";
    private const string SocketHint =
        "A client on the Unix socket runs on this machine: 'ps -f -u UID' lists the processes of a user.";

    /// <param name="counted">It may have a writer several times.</param>
    public static WriterReport Of(IEnumerable<KeyValuePair<Writer, WriteTally>> counted, TimeSpan length)
    {
        var all = SumUp(counted, OnAllListeners);
        var addresses = all.Where(row => !row.Key.IsRest).Take(MaxAddresses).ToList();
        var rests = SumUp(all.ExceptBy(addresses.Select(row => row.Key), row => row.Key), writer => writer.ToRest());
        var callers = rests.Where(row => row.Key != Writer.Rest).Take(MaxRests).ToList();
        var others = SumUp(rests.ExceptBy(callers.Select(row => row.Key), row => row.Key), _ => Writer.Rest);
        string?[] hints =
        [
            addresses.Exists(row => row.Key.Via == Via.Proxy) ? ProxyHint : null,
            addresses.Exists(row => row.Key.Address is null) ? SocketHint : null,
        ];
        return new(
            length.TotalSeconds,
            [.. addresses.Concat(callers).Concat(others).Select(row => WriterView.Of(row.Key, row.Value))],
            [.. hints.OfType<string>()]
        );
    }

    /// <summary>An IPv4 client has another address on a listener for IPv6.</summary>
    private static Writer OnAllListeners(Writer writer) =>
        writer.Address is { IsIPv4MappedToIPv6: true } mapped ? writer with { Address = mapped.MapToIPv4() } : writer;

    /// <summary>The most writes come first.</summary>
    private static List<KeyValuePair<Writer, WriteTally>> SumUp(
        IEnumerable<KeyValuePair<Writer, WriteTally>> rows,
        Func<Writer, Writer> groupOf
    ) =>
        [
            .. rows.AggregateBy(row => groupOf(row.Key), default(WriteTally), (sum, row) => sum + row.Value)
                .OrderByDescending(row => row.Value.Writes),
        ];
}

/// <summary>One row of a <see cref="WriterReport"/>. <see cref="WriteTally"/> explains its numbers.</summary>
/// <param name="Caller">Null without access control, and for a sum of several callers.</param>
/// <param name="Client">An address, or the Unix socket with the user. Null for the sum of the addresses that are not listed.</param>
/// <param name="Via"><c>http</c>, <c>redis</c> or <c>proxy</c>; null for a sum of several.</param>
public sealed record WriterView(
    string? Caller,
    string? Client,
    string? Via,
    long Writes,
    long Bytes,
    long NewKeys,
    long UnknownKeys
)
{
    public static WriterView Of(Writer writer, WriteTally tally)
    {
        var client = writer switch
        {
            { IsRest: true } => null,
            { Address: { } address } => address.ToString(),
            { UnixUser: { } user } => Invariant($"Unix socket, uid {user}"),
            _ => "Unix socket",
        };
        var via = writer.Via == Writers.Via.Any ? null : writer.Via.ToString().ToLowerInvariant();
        return new(writer.Caller, client, via, tally.Writes, tally.Bytes, tally.NewKeys, tally.UnknownKeys);
    }
}
