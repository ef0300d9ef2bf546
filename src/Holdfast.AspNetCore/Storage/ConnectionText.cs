using System.Globalization;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Reads a connection string of StackExchange.Redis, or a URL as other clients of Redis take it. No error repeats the text.</summary>
internal static class ConnectionText
{
    /// <summary>The timeout is the default of <c>redis.storage_wait</c>. The site's text can override these.</summary>
    private const string Defaults = "asyncTimeout=150000,keepAlive=10,";

    public static ConfigurationOptions Parse(string text)
    {
        var isUrl = text.Split(',', '=')[0].Contains("://", StringComparison.Ordinal);
        var options = isUrl ? ParseUrl(text.Trim()) : ConfigurationOptions.Parse(Defaults + text);
        options.AbortOnConnectFail = false;
        options.IncludeDetailInExceptions = false; // the details have the key
        options.ReconnectRetryPolicy = new LinearRetry(1000);
        options.BacklogPolicy = BacklogPolicy.FailFast; // a page that its browser has left must not stay queued
        return options.EndPoints.Count > 0 ? options : throw Refuse();
    }

    private static ConfigurationOptions ParseUrl(string text)
    {
        if (
            !Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url is not { Scheme: "redis" or "rediss", Host: [_, ..], Fragment: "" }
        )
        {
            throw Refuse();
        }

        var query = string.Join(',', url.Query.TrimStart('?').Split('&').Select(Uri.UnescapeDataString));
        var options = ConfigurationOptions.Parse(Defaults + query);
        options.EndPoints.Add(url.IdnHost, url.IsDefaultPort ? 6379 : url.Port);
        options.Ssl |= url.Scheme == "rediss";
        if (url.AbsolutePath.Trim('/') is [_, ..] path)
        {
            options.DefaultDatabase = int.TryParse(path, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw Refuse();
        }

        // As in redis-cli, a single word is the password.
        if (url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToArray() is [.. var user, [_, ..] password])
        {
            (options.User, options.Password) = (user is [[_, ..] name] ? name : null, password);
        }

        return options;
    }

    private static InvalidOperationException Refuse() =>
        new(
            "The connection to Holdfast is not valid. Write it as 127.0.0.1:6379,password=PASSWORD or as redis://:PASSWORD@127.0.0.1:6379/0, "
                + "where a password has %XX for each special character."
        );
}
