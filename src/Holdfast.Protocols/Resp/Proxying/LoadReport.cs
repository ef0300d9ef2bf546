using System.Globalization;
using System.Text;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>Carries a <see cref="SessionLoad"/> between a proxy and an instance, as 32 hexadecimal digits, or as nothing for none.</summary>
/// <remarks>
/// The instance reports each change in a push message before the reply that has caused it. The proxy gives the last report to each link that
/// takes over its client. So a page can read its session through one instance, and save it through another.
/// </remarks>
public static class LoadReport
{
    private const int Digits = 16;

    private static ReadOnlySpan<byte> PushStart => ">2\r\n+loaded\r\n+"u8;

    public static Arguments ToCommand(SessionLoad? load) => Arguments.Of("PROXY", "LOADED", Format(load));

    public static byte[] ToPush(SessionLoad? load) => [.. PushStart, .. Encoding.ASCII.GetBytes(Format(load)), .. "\r\n"u8];

    /// <summary>A subscriber's messages have bulk strings, so none looks like a report.</summary>
    public static bool IsPush(ReadOnlySpan<byte> push) => push.StartsWith(PushStart);

    public static SessionLoad? FromPush(ReadOnlySpan<byte> push) => Parse(push[PushStart.Length..^2]);

    public static SessionLoad? Parse(ReadOnlySpan<byte> text) =>
        text.Length == 2 * Digits
        && ulong.TryParse(text[..Digits], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var keyHash)
        && long.TryParse(text[Digits..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var atMs)
            ? new(keyHash, atMs)
            : null;

    private static string Format(SessionLoad? load) =>
        load is null ? "" : string.Create(CultureInfo.InvariantCulture, $"{load.KeyHash:x16}{load.AtMs:x16}");
}
