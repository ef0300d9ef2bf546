using System.Buffers;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Http;

/// <summary>Answers GET, HEAD, POST, PUT and DELETE of sessions, as Kask does.</summary>
internal sealed class SessionEndpoint(
    HoldfastOptions options,
    ISessionStore store,
    TimeProvider time,
    RequestMetrics metrics,
    BufferBudget budget,
    ILogger logger,
    ServiceHealth health,
    AccessControl? access)
{
    private static readonly Func<object, string> s_requestId = context => RequestIds.Of(((HttpContext)context).Request);

    private readonly int _maxKeyBytes = options.Limits.MaxKeyBytes;
    private readonly int _maxValueBytes = options.Limits.MaxValueBytes;
    private readonly RequestTracing _spans = new(options.Service.BaseUri);

    /// <summary>Answers a request whose path starts with the base URI, and returns the path's buffer.</summary>
    /// <remarks>
    /// Reads are cancelled when the client disconnects. Writes and deletes are not: a logout must take effect. The store is awaited in this
    /// method itself, because each further async method that has to wait costs about 1 µs.
    /// </remarks>
    public async Task HandleAsync(HttpContext context, RequestPath path)
    {
        var started = time.GetTimestamp();
        var request = context.Request;
        var method = request.Method;
        var span = RequestTracing.IsWanted ? _spans.Begin(method, request.Scheme, TraceContext.Of(request.Headers)) : null;
        var operation = method == HttpMethods.Post || method == HttpMethods.Put ? StoreOperation.Write
            : method == HttpMethods.Delete ? StoreOperation.Delete : StoreOperation.Read;
        var ttl = options.Service.DefaultTtl;
        Task? renewal = null;
        RequestBody body = default;
        long unsentBytes = 0;
        var status = 0;
        try
        {
            var isTtlSet = false;
            var problem = FindProblem(context, path)
                ?? (operation == StoreOperation.Delete ? null : FindTtlProblem(context, ref ttl, out isTtlSet));
            SessionKey key = problem is null ? new(path.Key, context, s_requestId) : default;
            if (problem is not null)
            {
                status = WriteProblem(context, path, problem);
            }
            else if (operation == StoreOperation.Read)
            {
                var result = await store.GetAsync(key, context.RequestAborted);
                using var value = result.Value;
                status = WriteValue(context, path, result, out unsentBytes);
                if (isTtlSet && status == StatusCodes.Status200OK && !ttl.IsMetBy(value!.TtlSecondsLeft))
                {
                    renewal = RenewAsync(new SessionKey(path.Key.ToArray(), context, s_requestId), value, ttl);
                }
            }
            else if (operation == StoreOperation.Delete)
            {
                status = WriteAcknowledgement(context, path, operation, await DeleteAsync(key, Preconditions.Of(request.Headers)));
            }
            else
            {
                body = await RequestBody.ReadAsync(request, _maxValueBytes, budget, context.RequestAborted);
                if (body.IsClientGone)
                {
                    status = RequestMetrics.ClientGone;
                    context.Abort();
                }
                else if (FindBodyProblem(context, body) is { } refusal)
                {
                    status = WriteProblem(context, path, refusal);
                }
                else
                {
                    status = WriteAcknowledgement(context, path, operation, await SetAsync(key, body.Bytes, ttl, Preconditions.Of(request.Headers)));
                }
            }
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            status = RequestMetrics.ClientGone;
            context.Abort();
        }
        catch (BadHttpRequestException refused)
        {
            // Kestrel refused the body. When Kestrel gets its exception back, it answers and closes the connection.
            status = refused.StatusCode;
            if (status == StatusCodes.Status413PayloadTooLarge)
            {
                metrics.LimitHit("max_value_bytes");
            }

            logger.BodyUnreadable(status, RequestIds.Of(request));
            throw;
        }
        catch (Exception fault)
        {
            logger.StoreFault(fault, operation, RequestIds.Of(request));
            metrics.StoreFaulted(operation);
            status = ProblemDetails.ServerError.Status;
            if (context.Response.HasStarted)
            {
                context.Abort(); // or the client takes a part of the value for the whole
            }
            else
            {
                WriteProblem(context, path, ProblemDetails.ServerError);
            }
        }
        finally
        {
            body.Release();
            metrics.Record(method, status, time.GetElapsedTime(started));
            if (span is not null)
            {
                RequestTracing.End(span, status);
            }

            path.Return();
        }

        if (unsentBytes > 0 || renewal is not null)
        {
            try
            {
                await context.Response.BodyWriter.FlushAsync();
            }
            finally
            {
                await (renewal ?? Task.CompletedTask);
                budget.Release(unsentBytes);
            }
        }
    }

    /// <summary>True for a request that a web page may have sent. The listener for sessions refuses such requests.</summary>
    public bool IsWebPage(HttpRequest request) =>
        CrossSiteGuard.HasOrigin(request) || (options.Service.OnlyLoopbackHosts && !CrossSiteGuard.NamesLoopback(request));

    private static int WriteProblem(HttpContext context, in RequestPath path, ProblemDetails problem)
    {
        problem.Write(context, problem.HidesKey ? path.Base.Span : path.Path.Span);
        return problem.Status;
    }

    private static ProblemDetails? FindMissingRight(Caller caller, HttpRequest request, ReadOnlySpan<byte> key)
    {
        var needed = request.Method == HttpMethods.Delete ? Rights.Delete
            : request.Method == HttpMethods.Post || request.Method == HttpMethods.Put ? Rights.Write
            : request.Headers.ContainsKey(HeaderValues.Ttl) ? Rights.Read | Rights.Write : Rights.Read;
        return caller.FindMissing(needed, key) is var missing and not Rights.None ? ProblemDetails.MissingRight(missing) : null;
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

    /// <summary>Checks the caller, and then in Kask's order: query, number of segments, empty key, method.</summary>
    private ProblemDetails? FindProblem(HttpContext context, in RequestPath path)
    {
        var headers = context.Request.Headers;

        // Kestrel renames Content-Length to X-Content-Length when Transfer-Encoding is there too. A proxy may have seen another end of this
        // request, so the rest of the connection cannot be trusted (RFC 9112, 6.1).
        var hasTwoLengths = headers.TransferEncoding.Count > 0 && headers.ContainsKey("X-Content-Length");
        if (hasTwoLengths || health.Phase == ServicePhase.Draining)
        {
            context.Response.Headers.Connection = HeaderValues.Close;
        }

        if (hasTwoLengths)
        {
            return ProblemDetails.BadRequestFor("Content-Length and Transfer-Encoding are both given");
        }

        if (IsWebPage(context.Request))
        {
            return ProblemDetails.Forbidden;
        }

        var caller = access?.Find(context);
        if (access is not null && caller is null)
        {
            return ProblemDetails.NotAuthorized;
        }

        if (path.IsMalformed || path.HasQuery)
        {
            return path.IsMalformed ? ProblemDetails.MalformedPath : ProblemDetails.BadRequestFor("the path has a query string");
        }

        var key = path.Key.Span;
        if (key.IsEmpty || key.Contains((byte)'/'))
        {
            return ProblemDetails.NotFound;
        }

        if (key.Length > _maxKeyBytes)
        {
            metrics.LimitHit("max_key_bytes");
            return ProblemDetails.BadRequestFor($"the key has {key.Length} bytes and exceeds limits.max_key_bytes {_maxKeyBytes}");
        }

        // Methods are case-sensitive. HttpMethods.IsGet and the like are not.
        var method = context.Request.Method;
        if (method == HttpMethods.Get || method == HttpMethods.Head || method == HttpMethods.Post || method == HttpMethods.Put
            || method == HttpMethods.Delete)
        {
            return caller is null ? null : FindMissingRight(caller, context.Request, key);
        }

        logger.UnsupportedMethod(RequestMetrics.MethodLabel(method), RequestIds.Of(context.Request));
        return ProblemDetails.BadRequestFor("the method is not GET, HEAD, POST, PUT or DELETE");
    }

    private ProblemDetails? FindTtlProblem(HttpContext context, ref SessionTtl ttl, out bool isSet)
    {
        isSet = context.Request.Headers.TryGetValue(HeaderValues.Ttl, out var asked);
        if (!isSet || TtlHeader.Parse(asked, options.Limits.MaxTtl, out ttl, out var exceedsLimit) is not { } error)
        {
            return null;
        }

        if (exceedsLimit)
        {
            metrics.LimitHit("max_ttl");
        }

        return ProblemDetails.BadRequestFor(error);
    }

    private ProblemDetails? FindBodyProblem(HttpContext context, in RequestBody body)
    {
        if (body.Refusal is { } refusal)
        {
            metrics.LimitHit(refusal == ProblemDetails.TooLarge ? "max_value_bytes" : "max_buffered_bytes");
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

    private ValueTask<WriteResult> SetAsync(SessionKey key, in ReadOnlySequence<byte> value, SessionTtl ttl, Precondition condition) =>
        condition switch
        {
            Precondition.None => store.SetAsync(key, value, ttl, CancellationToken.None),
            Precondition.Absent => store.SetIfAbsentAsync(key, value, ttl, CancellationToken.None),
            Precondition.Present => store.SetIfPresentAsync(key, value, ttl, CancellationToken.None),
            _ => new(WriteResult.NotFound),
        };

    private ValueTask<WriteResult> DeleteAsync(SessionKey key, Precondition condition) => condition switch
    {
        Precondition.None => store.DeleteAsync(key, CancellationToken.None),
        Precondition.Present => store.DeleteIfPresentAsync(key, CancellationToken.None),
        Precondition.Absent => ConfirmAbsenceAsync(key),
        _ => new(WriteResult.NotFound),
    };

    private async ValueTask<WriteResult> ConfirmAbsenceAsync(SessionKey key)
    {
        var read = await store.GetAsync(key, CancellationToken.None);
        read.Value?.Dispose();
        return read.Status switch
        {
            StoreStatus.Ok => WriteResult.Exists,
            StoreStatus.NotFound => WriteResult.Ok,
            _ => new(read.Status, read.Reason),
        };
    }

    /// <summary>
    /// Renews the value that is being sent. The renewal begins before the answer leaves, so that the client's next write comes after it. The
    /// answer does not wait: a slow or failed renewal must never cost the client its value, which would log out a user.
    /// </summary>
    private async Task RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl)
    {
        try
        {
            var result = await store.RenewAsync(key, served, ttl, CancellationToken.None);
            if (result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace)
            {
                logger.StorageFailed(StoreOperation.Write, result.Reason ?? result.Status.ToString(), key.RequestId!);
                metrics.StorageFailed(StoreOperation.Write, result.Status);
            }
        }
        catch (Exception fault)
        {
            logger.StoreFault(fault, StoreOperation.Write, key.RequestId!);
            metrics.StoreFaulted(StoreOperation.Write);
        }
    }

    /// <summary>Writes the value into the connection's buffer. A large one is counted in the budget until the client has taken it.</summary>
    private int WriteValue(HttpContext context, in RequestPath path, in ReadResult result, out long unsentBytes)
    {
        unsentBytes = 0;
        if (result.Value is not { } value)
        {
            return result.Status == StoreStatus.NotFound
                ? WriteProblem(context, path, ProblemDetails.NotFound)
                : WriteStorageFailure(context, path, StoreOperation.Read, result.Status, result.Reason);
        }

        var hasBody = context.Request.Method != HttpMethods.Head;
        if (hasBody && value.Length > BufferBudget.ExemptBytes)
        {
            if (!budget.TryReserve(value.Length))
            {
                metrics.LimitHit("max_buffered_bytes");
                return WriteProblem(context, path, ProblemDetails.Unavailable);
            }

            unsentBytes = value.Length;
        }

        var response = context.Response;
        response.Headers.ContentType = HeaderValues.OctetStream;
        response.Headers.CacheControl = HeaderValues.NoStore;
        response.Headers[HeaderValues.Ttl] = TtlHeader.Format(value.TtlSecondsLeft);
        response.ContentLength = value.Length;
        if (hasBody)
        {
            response.StartResponse();
            value.CopyTo(response.BodyWriter);
        }

        return response.StatusCode;
    }

    private int WriteAcknowledgement(HttpContext context, in RequestPath path, StoreOperation operation, in WriteResult result)
    {
        if (result.Status is StoreStatus.Exists or StoreStatus.NotFound)
        {
            return WriteProblem(context, path, ProblemDetails.PreconditionFailed);
        }

        if (result.Status != StoreStatus.Ok)
        {
            return WriteStorageFailure(context, path, operation, result.Status, result.Reason);
        }

        var response = context.Response;
        response.Headers.CacheControl = HeaderValues.NoStore;
        if (operation == StoreOperation.Delete)
        {
            return response.StatusCode = StatusCodes.Status204NoContent;
        }

        response.ContentLength = 0;
        return response.StatusCode = StatusCodes.Status201Created;
    }

    private int WriteStorageFailure(
        HttpContext context, in RequestPath path, StoreOperation operation, StoreStatus status, string? reason)
    {
        logger.StorageFailed(operation, reason ?? status.ToString(), RequestIds.Of(context.Request));
        metrics.StorageFailed(operation, status);
        return WriteProblem(context, path, status == StoreStatus.OutOfSpace ? ProblemDetails.OutOfSpace : ProblemDetails.Unavailable);
    }
}
