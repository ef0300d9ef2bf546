using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.Logging;

namespace Holdfast.AspNetCore.Session;

/// <summary>Gives each request its <see cref="GuardedSession"/>.</summary>
internal sealed class SessionStore(string prefix, Connection connection, IHttpContextAccessor requests, ILoggerFactory loggers)
    : ISessionStore
{
    /// <remarks>The timeout of the <see cref="Connection"/> replaces <paramref name="ioTimeout"/>.</remarks>
    public ISession Create(
        string sessionKey,
        TimeSpan idleTimeout,
        TimeSpan ioTimeout,
        Func<bool> tryEstablishSession,
        bool isNewSessionKey
    )
    {
        SessionEntry entry = new(connection, prefix + sessionKey, idleTimeout, isNewSessionKey);
        DistributedSession values = new(
            entry,
            sessionKey,
            idleTimeout,
            Timeout.InfiniteTimeSpan,
            tryEstablishSession,
            loggers,
            isNewSessionKey
        );
        GuardedSession session = new(values, entry);

        // The middleware saves after the response, and hides a failure. The user would believe in a logout that was never stored.
        requests.HttpContext?.Response.OnStarting(() => session.CommitAsync());
        return session;
    }
}
