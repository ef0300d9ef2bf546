using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Protocols.Http;

/// <summary>Finds the reason to refuse a request for a session, before the storage is asked.</summary>
/// <param name="isEnabled">False if the port is only for health checks and metrics.</param>
/// <param name="access">Null to let everybody do everything.</param>
internal sealed class RequestChecks(
    ServiceOptions options,
    bool isEnabled,
    Limits limits,
    Refusals refusals,
    AccessControl? access,
    ILogger logger
)
{
    /// <summary>Returns <see cref="Operation.None"/> for a method that sessions do not have.</summary>
    public static Operation OperationOf(HttpRequest request)
    {
        // Methods are case-sensitive. HttpMethods.IsGet and the like are not.
        return request.Method switch
        {
            "GET" or "HEAD" => Operation.Read,
            "POST" or "PUT" => Operation.Write,
            "DELETE" => Operation.Delete,
            _ => Operation.None,
        };
    }

    /// <summary>True for a request that a web page may have sent. The listener for sessions refuses such requests.</summary>
    public bool IsWebPage(HttpRequest request) =>
        CrossSiteGuard.HasOrigin(request)
        || (options.OnlyLoopbackHosts ? !CrossSiteGuard.NamesThisMachine(request) : CrossSiteGuard.IsRebound(request));

    /// <summary>Checks that the request comes from a client that this listener serves.</summary>
    /// <param name="caller">Null if everybody may do everything.</param>
    /// <param name="wait">For so long, the client must get no answer, because it may be guessing the password.</param>
    public ProblemDetails? FindCallerProblem(HttpContext context, out Caller? caller, out TimeSpan wait)
    {
        (caller, wait) = (null, TimeSpan.Zero);
        var request = context.Request;
        var headers = request.Headers;

        // Kestrel renames Content-Length to X-Content-Length when Transfer-Encoding is there too. A proxy may have seen another end of this
        // request, so the rest of the connection cannot be trusted (RFC 9112, 6.1).
        if (headers.TransferEncoding.Count > 0 && headers.ContainsKey("X-Content-Length"))
        {
            context.Response.Headers.Connection = HeaderValues.Close;
            return ProblemDetails.BadRequestFor("Content-Length and Transfer-Encoding are both given");
        }

        if (IsWebPage(request))
        {
            return ProblemDetails.Forbidden;
        }

        // No password is checked here, so that nobody can guess it at this port. A stranger must not change the status.
        if (!isEnabled)
        {
            refusals.Report(
                Refusal.HttpNotEnabled,
                Refusals.NameOf(context.Connection.RemoteIpAddress),
                isLoggedIn: access is null
            );
            return ProblemDetails.NotEnabled;
        }

        caller = access?.Find(context, out wait);
        if (access is not null && caller is null)
        {
            Report(context, Refusal.NotLoggedIn);
            return ProblemDetails.NotAuthorized;
        }

        if (caller is not null && context.Features.Get<ConnectionLogin>() is { IsComplete: null } login)
        {
            login.IsComplete = static () => true;
        }

        return null;
    }

    /// <summary>Checks the caller, and then in Kask's order: query, number of segments, empty key, method.</summary>
    /// <inheritdoc cref="FindCallerProblem" path="/param"/>
    /// <param name="life">What the header Holdfast-TTL asks for.</param>
    public ProblemDetails? FindProblem(
        HttpContext context,
        in RequestPath path,
        Operation operation,
        out Caller? caller,
        out SessionTtl? life,
        out TimeSpan wait
    )
    {
        life = null;
        var (request, headers) = (context.Request, context.Request.Headers);
        if ((FindCallerProblem(context, out caller, out wait) ?? FindPathProblem(context, path)) is { } problem)
        {
            return problem;
        }

        if (operation == Operation.None)
        {
            logger.UnsupportedMethod(RequestMetrics.MethodLabel(request.Method), RequestIds.Of(request));
            return ProblemDetails.BadRequestFor("the method is not GET, HEAD, POST, PUT or DELETE");
        }

        if (caller is not null)
        {
            var renews = operation == Operation.Read && headers.ContainsKey(HeaderValues.Ttl);
            var missing = SessionService.FindMissingRights(
                caller,
                renews ? operation | Operation.Renew : operation,
                path.Key.Span
            );
            if (missing != Rights.None)
            {
                Report(context, Refusal.Forbidden(caller, missing));
                return ProblemDetails.MissingRight(missing);
            }
        }

        if (operation == Operation.Delete || TtlHeader.Parse(headers, limits, out life, out var isBeyondLimit) is not { } error)
        {
            return null;
        }

        if (isBeyondLimit)
        {
            Report(context, limits.LifeSeconds.Refusal);
        }

        return ProblemDetails.BadRequestFor(error);
    }

    /// <summary>Tells the operator of a refusal for a limit or a right.</summary>
    public void Report(HttpContext context, Refusal refusal) =>
        refusals.Report(refusal, Refusals.NameOf(context.Connection.RemoteIpAddress), isLoggedIn: refusal != Refusal.NotLoggedIn);

    /// <summary>For a write with <c>If-None-Match</c>, to which the store could not give a single winner.</summary>
    public ProblemDetails RefuseCreation(HttpContext context, Limitation limitation)
    {
        const string Asked = "If-None-Match for a key that is no session with a random id";
        Report(context, Refusal.Unsupported(limitation, Asked));
        return ProblemDetails.BadRequestFor(limitation.Explain(Asked));
    }

    public ProblemDetails? FindBodyProblem(HttpContext context, in RequestBody body)
    {
        if (body.Refusal is { } refusal)
        {
            Report(context, (refusal == ProblemDetails.TooLarge ? limits.ValueBytes : limits.BufferedBytes).Refusal);
            CloseAfterAnswer(context);
            return refusal;
        }

        if (context.Request.Headers.ContentRange.Count > 0)
        {
            return ProblemDetails.BadRequestFor("Content-Range is given, but a value is only written as a whole");
        }

        if (body.Bytes.IsEmpty)
        {
            logger.EmptyBody(RequestIds.Of(context.Request));
            return ProblemDetails.BadRequestFor("the body is empty");
        }

        return null;
    }

    /// <summary>Closes the connection after the answer, because the rest of the body is not read.</summary>
    private static void CloseAfterAnswer(HttpContext context)
    {
        // Kestrel reads and drops the rest for up to five seconds. Without that, a TCP reset could overtake the answer.
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = null;
        }

        context.Response.Headers.Connection = HeaderValues.Close;
    }

    private ProblemDetails? FindPathProblem(HttpContext context, in RequestPath path)
    {
        if (path.IsMalformed)
        {
            return ProblemDetails.MalformedPath;
        }

        if (path.HasQuery)
        {
            return ProblemDetails.BadRequestFor("the path has a query string");
        }

        var key = path.Key.Span;
        if (key.IsEmpty || key.Contains((byte)'/'))
        {
            return ProblemDetails.NotFound;
        }

        var limit = limits.KeyBytes;
        if (!limit.Refuses(key.Length))
        {
            return null;
        }

        Report(context, limit.Refusal);
        return ProblemDetails.BadRequestFor($"the key has {key.Length} bytes and exceeds {limit.Setting} {limit.Most}");
    }
}
