using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Protocols.Http;

namespace Holdfast.Admin;

/// <summary>The status page's search for a user, and its button. Both need a token with the right <c>users</c>, and are logged.</summary>
/// <remarks>The token comes in a header that no other site can set, so these requests may come from a web page.</remarks>
/// <param name="access">Null if clients need no login. Then no token exists.</param>
internal sealed partial class UserPageEndpoints(
    AccessControl? access,
    WhyEndpoint why,
    Func<EndRequest, Func<byte[], bool>, CancellationToken, Task<EndStep>> end,
    TimeProvider time,
    ILogger logger
)
{
    private const string Remedy =
        "This needs a token with the right 'users'. Create one with 'holdfast token NAME --rights users'.";

    public IEnumerable<AdminEndpoint> Create() =>
        [
            AdminApi.PageWhy.ServeAfter(
                context => AdmitAsync(context, "looks up"),
                (request, mayUse, token) => why.TellAsync(OfUser(request), mayUse, token)
            ),
            AdminApi.PageEnd.ServeAfter(
                context => AdmitAsync(context, "ends the sessions of"),
                (request, mayUse, token) => end(EndOf(OfUser(request)), mayUse, token)
            ),
        ];

    private static WhyRequest OfUser(WhyRequest request) =>
        request is { User: not null, Key: null } ? request : throw AdminException.BadRequest("Give the id of a user.");

    private static EndRequest EndOf(WhyRequest request) =>
        new(Key: null, request.Prefix, Prefix: null, Containing: null, request.Database, Ends: true)
        {
            User = request.User,
            Site = request.Site,
            Guard = request.Guard,
        };

    /// <summary>Returns whether the token is for the keys with a prefix.</summary>
    private async Task<Func<byte[], bool>> AdmitAsync(HttpContext context, string action)
    {
        var wait = TimeSpan.Zero;
        var caller = context.Request.Headers.Authorization.Count > 0 ? access?.Find(context, out wait) : null;
        await Task.Delay(wait, time);
        if (caller?.Rights.HasFlag(Rights.Users) is not true)
        {
            throw new AdminException(new("Forbidden", StatusCodes.Status403Forbidden, Remedy));
        }

        PageUsed(logger, caller.Name, Refusals.NameOf(context.Connection.RemoteIpAddress), action);
        return prefix => caller.FindMissing(Rights.Users, prefix) == Rights.None;
    }

    /// <summary>Everybody who can open the status page sees the log's events, so this names no user.</summary>
    [LoggerMessage(780, LogLevel.Information, "The caller {Caller} at {Address} {Action} a user on the status page")]
    private static partial void PageUsed(ILogger logger, string caller, string address, string action);
}
