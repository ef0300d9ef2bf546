namespace Holdfast.Configuration;

/// <summary>The address of an old store: <c>redis://[[USER]:PASSWORD@]HOST[:PORT]</c>, or <c>rediss://</c> for TLS.</summary>
internal sealed record RedisUrl(string Host, int Port, bool UsesTls, string? User, string? Password)
{
    public const string Example = "redis://old:6379";

    private const int DefaultPort = 6379;

    /// <exception cref="FormatException">Its message quotes nothing of the text, which may have a password.</exception>
    public static RedisUrl Parse(string text)
    {
        if (
            !Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url.Scheme is not ("redis" or "rediss")
            || url.Host.Length == 0
        )
        {
            throw new FormatException(
                $"expected a URL such as {Example}, or rediss:// for TLS. In a password, write / as %2F, # as %23 and @ as %40. "
                    + "Another Holdfast is reached through its Redis listener"
            );
        }

        if (url.AbsolutePath is not ("" or "/" or "/0") || url.Query.Length > 0 || url.Fragment.Length > 0)
        {
            throw new FormatException("end the URL after the port: a move takes all databases, and the URL has no options");
        }

        var login = url.UserInfo.Split(':', 2).Select(part => part.Length == 0 ? null : Uri.UnescapeDataString(part)).ToList();

        // As for redis-cli, a single word before the @ is the password.
        return new(
            url.IdnHost,
            url.Port < 0 ? DefaultPort : url.Port,
            url.Scheme == "rediss",
            login.Count == 2 ? login[0] : null,
            login[^1]
        );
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

    /// <summary>The URL without user and password.</summary>
    public override string ToString() =>
        $"{(UsesTls ? "rediss" : "redis")}://{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}";
}
