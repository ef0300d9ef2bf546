using System.Globalization;
using System.Net;

namespace Holdfast.Options;

/// <summary>The section <c>proxy</c>.</summary>
public sealed class ProxyOptions
{
    /// <summary>Not that of an instance, because both can run on one machine.</summary>
    public const int DefaultAdminPort = 8090;

    private const int DefaultPort = 6379;

    /// <summary>Empty in the configuration of an instance.</summary>
    public IReadOnlyList<string> To = [];
    public bool UsesTls;
    public string? TlsCaPath;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
    public string? TlsServerName;
    public int? MetricsPort;

    /// <summary>Not a setting: whether the proxy may use only instances that ask its clients for a password or a token.</summary>
    public bool NeedsPassword;

    /// <summary>Whether this is the configuration of a proxy.</summary>
    public bool IsSet => To.Count > 0;

    public IReadOnlyList<DnsEndPoint> Instances => [.. To.Select(Parse).OfType<DnsEndPoint>()];

    /// <summary>Reads <c>HOST:PORT</c>, <c>[IPv6]:PORT</c> or a host alone. Returns null for anything else.</summary>
    public static DnsEndPoint? Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        var hasPort = colon > 0 && (text[colon - 1] == ']' || text.IndexOf(':', StringComparison.Ordinal) == colon);
        var host = hasPort ? text[..colon] : text;
        host = host is ['[', .. var inner, ']'] ? inner : host;
        var port = DefaultPort;
        var isValid =
            (!hasPort || int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port))
            && port is > 0 and <= IPEndPoint.MaxPort
            && Uri.CheckHostName(host) != UriHostNameType.Unknown
            && !host.All(char.IsAsciiDigit); // a port without its host
        return isValid ? new(host, port) : null;
    }

    /// <summary>Returns null without TLS.</summary>
    /// <exception cref="IOException">A file cannot be used.</exception>
    public ClientTls? ReadTls() => UsesTls ? new("proxy.tls", TlsCaPath, TlsCertificatePath, TlsKeyPath) : null;
}
