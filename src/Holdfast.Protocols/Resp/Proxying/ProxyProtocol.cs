using System.Globalization;
using System.Net;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>This folder: what a proxy and an instance send each other. docs/internals/design/failover.md describes the exchange.</summary>
/// <remarks>
/// <para><c>HELLO PROXY name</c> opens the link, and names its fence.</para>
/// <para><c>PROXY TRUNK</c>, in its place, turns the connection into a <c>Trunk</c>, which carries many links.</para>
/// <para><c>PROXY PROBE</c> returns an <c>InstanceReport</c>. A proxy sends it ten times a second.</para>
/// <para><c>PROXY RESET</c> prepares the link for another client.</para>
/// <para><c>PROXY CLIENT [address]</c> names the client's IP address.</para>
/// <para><c>PROXY LOADED text</c> says which session the client's page has found, and asks for a <c>LoadReport</c> of each change.</para>
/// <para><c>PROXY FENCE name</c> writes the fence of a lost link.</para>
/// <para><c>PROXY RECEIPT name</c> returns the last receipt of a lost link.</para>
/// <para><c>PROXY WINDOW after until</c> grants the timestamps for the next writes.</para>
/// <para><c>PROXY AGE bytes</c> gives the age and the deadline of the next commands, and can ask for a receipt.</para>
/// <para>That header also says whether another link has carried these commands, or earlier ones of the same client.</para>
/// The instance ends a link with a Goodbye, which says how many unanswered commands may have taken effect.
/// </remarks>
public static class ProxyProtocol
{
    /// <summary>The number of hexadecimal digits in the name of a link.</summary>
    public const int NameLength = 32;

    /// <summary>No link has this name. A proxy raises its fence to time a commit.</summary>
    public const string TrialName = "00000000000000000000000000000000";

    /// <summary>A write may be at most this far ahead of the clock, in microseconds. Other instances follow its timestamp that far.</summary>
    public const long FurthestAhead = 10 * TimeSpan.MicrosecondsPerSecond;

    public static Arguments Probe { get; } = Arguments.Of("PROXY", "PROBE");

    public static Arguments Reset { get; } = Arguments.Of("PROXY", "RESET");

    public static Arguments Hello(string link) => Arguments.Of("HELLO", "PROXY", link);

    public static bool IsHello(Arguments command) => command.Is(0, "HELLO"u8) && command.Is(1, "PROXY"u8);

    /// <summary>Names the client of the next commands. <see cref="Reset"/> keeps the address, because the next client often has the same.</summary>
    /// <param name="address">Null for a client on the proxy's Unix socket.</param>
    public static Arguments Client(IPAddress? address) =>
        address is null ? Arguments.Of("PROXY", "CLIENT") : Arguments.Of("PROXY", "CLIENT", address.ToString());

    public static Arguments Fence(string link) => Arguments.Of("PROXY", "FENCE", link);

    public static Arguments Receipt(string link) => Arguments.Of("PROXY", "RECEIPT", link);

    public static Arguments Window(long after, long until) =>
        Arguments.Of(
            "PROXY",
            "WINDOW",
            after.ToString(CultureInfo.InvariantCulture),
            until.ToString(CultureInfo.InvariantCulture)
        );
}
