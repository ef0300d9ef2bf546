using Holdfast.Options;

namespace Holdfast.Configuration;

/// <summary>The rules of <c>redis.protected_mode</c>: other machines reach the sessions only if they authenticate.</summary>
internal static class ProtectedMode
{
    /// <summary>Whether a port for Redis clients is open to other machines, and its clients must therefore authenticate.</summary>
    public static bool Applies(RedisOptions redis) =>
        redis.IsProtected && (redis.ListenPort ?? redis.TlsPort) is not null && !Hosts.AreLoopback(redis.ListenAddress);

    /// <summary>Returns why an instance may not start, or null.</summary>
    /// <param name="hasUnreadPassword">True if a password is set, but its file was not read.</param>
    public static string? FindError(HoldfastOptions options, bool hasUnreadPassword) =>
        Applies(options.Redis) && !options.Proxy.IsSet && !options.RequiresLogin && !hasUnreadPassword
            ? "other machines could read and change all sessions: set redis.password_file, access.file or HOLDFAST__REDIS__PASSWORD. "
                + "If only your own servers can reach the port, you can set redis.protected_mode to false instead"
            : null;

    /// <summary>
    /// Whether a proxy would give other machines a way in that only the proxy has: its client certificate, or an instance on its loopback.
    /// </summary>
    public static bool LendsAccess(HoldfastOptions options) =>
        Applies(options.Redis)
        && (
            options.Proxy is { UsesTls: true, TlsCertificatePath: not null }
            || options.Proxy.Instances.Any(instance => Hosts.IsLoopback(instance.Host))
        );
}
