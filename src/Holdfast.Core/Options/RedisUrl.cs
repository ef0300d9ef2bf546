using System.Net;
using System.Net.Sockets;

namespace Holdfast.Options;

/// <summary>
/// The address of an old store: <c>redis://[[USER]:PASSWORD@]HOST[:PORT]</c>, <c>redis+sentinel://HOST[:PORT],…/NAME</c>, both with
/// <c>rediss</c> for TLS, or <c>unix:///PATH</c>.
/// </summary>
/// <param name="Servers">The server or its socket, or else the Sentinels.</param>
/// <param name="SentinelName">The name of the primary at the Sentinels; null without them.</param>
public sealed record RedisUrl(IReadOnlyList<EndPoint> Servers, string? SentinelName, bool UsesTls, string? User, string? Password)
{
    public const string Example = "redis://old:6379";

    private const int DefaultPort = 6379;
    private const int DefaultSentinelPort = 26379;

    /// <exception cref="FormatException">Its message quotes nothing of the text, which may have a password.</exception>
    public static RedisUrl Parse(string text)
    {
        if (text.Trim().Split("://", 2) is not [var written, var rest])
        {
            throw NoUrl();
        }

        var scheme = written.ToLowerInvariant();
        var pathAt = rest.IndexOfAny(['/', '?', '#']) is >= 0 and var end ? end : rest.Length;
        var hostsAt = rest[..pathAt].LastIndexOf('@') + 1;
        var (hosts, path) = (rest[hostsAt..pathAt], rest[pathAt..]);
        var login = rest[..Math.Max(hostsAt - 1, 0)]
            .Split(':', 2)
            .Select(part => part.Length == 0 ? null : Uri.UnescapeDataString(part))
            .ToList();
        var hasOptions = path.AsSpan().ContainsAny('?', '#');

        // As for redis-cli, a single word before the @ is the password.
        RedisUrl url = new(
            [],
            null,
            scheme.StartsWith("rediss", StringComparison.Ordinal),
            login.Count == 2 ? login[0] : null,
            login[^1]
        );
        return scheme switch
        {
            "redis" or "rediss" when ParseHost(hosts, DefaultPort) is var server => path is "" or "/" or "/0"
                ? url with
                {
                    Servers = [server],
                }
                : throw new FormatException("end the URL after the port: a move takes all databases, and the URL has no options"),
            "redis+sentinel" or "rediss+sentinel" => !hasOptions
            && path.Split('/') is ["", { Length: > 0 } name]
            && !name.Contains('@', StringComparison.Ordinal)
                ? url with
                {
                    Servers = [.. hosts.Split(',').Select(host => ParseHost(host, DefaultSentinelPort))],
                    SentinelName = Uri.UnescapeDataString(name),
                }
                : throw new FormatException(
                    "end the URL with the name of the primary, as in redis+sentinel://host1:26379,host2/mymaster"
                ),
            "unix" or "redis+unix" => hosts.Length == 0 && !hasOptions && path.Length is > 1 and < 100
                ? url with
                {
                    Servers = [new UnixDomainSocketEndPoint(path)],
                }
                : throw new FormatException(
                    "give the full path of the socket, of less than 100 letters and without options, as in unix:///run/redis/redis.sock"
                ),
            _ => throw NoUrl(),
        };
    }

    /// <summary>Returns null for a text that is no such URL.</summary>
    public static RedisUrl? TryParse(string? text, out string? mistake)
    {
        mistake = null;
        try
        {
            return text is null ? null : Parse(text);
        }
        catch (FormatException failure)
        {
            mistake = failure.Message;
            return null;
        }
    }

    /// <summary>Returns <c>HOST:PORT</c>, or the path of a socket.</summary>
    public static string Describe(EndPoint server) =>
        server is DnsEndPoint { Host: var host, Port: var port }
            ? $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}"
            : $"{server}";

    /// <summary>The URL without user and password.</summary>
    public override string ToString()
    {
        var scheme =
            Servers[0] is UnixDomainSocketEndPoint ? "unix"
            : UsesTls ? "rediss"
            : "redis";
        var servers = string.Join(',', Servers.Select(Describe));
        return SentinelName is null
            ? $"{scheme}://{servers}"
            : $"{scheme}+sentinel://{servers}/{Uri.EscapeDataString(SentinelName)}";
    }

    private static DnsEndPoint ParseHost(string text, int defaultPort) =>
        Uri.TryCreate($"redis://{text}", UriKind.Absolute, out var url) && url.Host.Length > 0
            ? new(url.IdnHost, url.Port < 0 ? defaultPort : url.Port)
            : throw NoUrl();

    private static FormatException NoUrl() =>
        new(
            "expected a URL such as redis://HOST:6379, rediss:// for TLS, redis+sentinel://HOST/NAME or unix:///PATH. In a password, write / as %2F, "
                + "# as %23 and @ as %40. An HTTP port does not work"
        );
}
