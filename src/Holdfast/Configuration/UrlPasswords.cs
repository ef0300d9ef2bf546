using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Options;

namespace Holdfast.Configuration;

/// <summary>Tells whether the address of another server contains a password. An address that cannot be read has none.</summary>
internal static class UrlPasswords
{
    public static bool IsInDatabaseUrl(string text) => Destination.HasPassword(text);

    public static bool IsInRedisUrl(string text) =>
        text.Contains("://", StringComparison.Ordinal) && RedisUrl.TryParse(text, out _)?.Password is not null;
}
