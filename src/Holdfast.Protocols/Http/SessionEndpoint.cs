using System.Net;
using System.Runtime.InteropServices;
using Holdfast.Access;
using Holdfast.Health;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Writers;
using Holdfast.Threading;
using Holdfast.Transactions;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Protocols.Http;

/// <summary>Answers GET, HEAD, POST, PUT and DELETE of sessions, as Kask does.</summary>
/// <param name="isEnabled">False if every request is refused.</param>
public sealed class SessionEndpoint(
    ServiceOptions options,
    bool isEnabled,
    SessionService sessions,
    TimeProvider time,
    RequestMetrics metrics,
    ILogger logger,
    ServiceHealth health,
    AccessControl? access)
{
    private static readonly WriteResult s_tooLate = WriteResult.Unavailable("the client gave up before the storage answered");

    private readonly RequestChecks _checks = new(options, isEnabled, sessions.Limits, sessions.Refusals, access, logger);
    private readonly RequestTracing _spans = new(options.BaseUri);
    private readonly Limits _limits = sessions.Limits;

    public UserEndpoint Users => field ??= new(sessions, _checks);

    /// <summary>Answers a request whose path starts with the base URI, and returns the path's buffer.</summary>
    /// <remarks>All waits are in this method itself, because each further async method that has to wait costs about 1 µs.</remarks>
    public async Task HandleAsync(HttpContext context, RequestPath path)
    {
        var started = time.GetTimestamp();
        var round = SocketRound.Current;
        var request = context.Request;
        var method = request.Method;
        var span = RequestTracing.IsWanted ? _spans.Begin(method, request.Scheme, TraceContext.Of(request.Headers)) : null;
        var operation = RequestChecks.OperationOf(request);
        var renewal = Task.CompletedTask;
        RequestBody body = default;
        long unsentBytes = 0;
        var status = 0;
        SessionKey key = default;
        SessionValue? value = null;
        long? askedAt = null;
        RequestRecord record = default;
        try
        {
            if (ThreadTurn.IsOver())
            {
                await Task.Yield();
            }

            if (health.Phase == ServicePhase.Draining)
            {
                context.Response.Headers.Connection = HeaderValues.Close;
            }

            var problem = _checks.FindProblem(context, path, operation, out var caller, out var life, out var wait);
            if (caller is not null)
            {
                record = new() { LoggedInFrom = Refusals.NameOf(context.Connection.RemoteIpAddress) };
            }
            else if (problem == ProblemDetails.NotAuthorized)
            {
                sessions.Users.NoteRefused(
                    Refusals.NameOf(context.Connection.RemoteIpAddress),
                    MemoryMarshal.AsBytes(request.Headers.Authorization.ToString().AsSpan())
                );
            }

            if (wait > TimeSpan.Zero)
            {
                await Task.Delay(wait, time); // also if the client leaves, so that its connection still counts
            }

            key = problem is null ? new(path.Key, new NamedRequest(context)) : default;
            if (problem is not null)
            {
                status = WriteProblem(context, path, problem);
            }
            else if (operation == Operation.Read)
            {
                askedAt = started;
                var read = await sessions.ReadAsync(key, context.Connection.RemoteIpAddress, context.RequestAborted);
                value = read.Entry?.Value;
                status = read.Entry is { } entry
                    ? WriteValue(context, path, entry, ref unsentBytes)
                    : WriteProblem(context, path, ProblemDetails.For(read.Outcome));
                if (life is { } renewed && status == StatusCodes.Status200OK)
                {
                    value = null; // the renewal disposes of it
                    renewal = sessions.RenewServedAsync(key, read.Entry!.Value, renewed, context.Connection.RemoteIpAddress);
                }
            }
            else if (operation == Operation.Delete)
            {
                askedAt = started;
                var outcome = Preconditions.Of(request.Headers) is { } condition
                    ? await sessions.DeleteAsync(key, condition, Origins.Of(caller, Refusals.NameOf(context.Connection.RemoteIpAddress)))
                    : Outcome.Missing;
                status = WriteAcknowledgement(context, path, operation, outcome);
            }
            else
            {
                body = await RequestBody.ReadAsync(request, _limits, context.RequestAborted);
                if (body.IsClientGone)
                {
                    status = RequestMetrics.ClientGone;
                    context.Abort();
                }
                else if (_checks.FindBodyProblem(context, body) is { } refusal)
                {
                    status = WriteProblem(context, path, refusal);
                }
                else
                {
                    askedAt = time.GetTimestamp();
                    var condition = Preconditions.Of(request.Headers);
                    var outcome = condition is null
                        ? Outcome.Missing
                        : await sessions.WriteAsync(key, body.Bytes, life, condition.Value, ArrivalOf(context), context.Connection.RemoteIpAddress);
                    if (outcome is not (Outcome.Missing or Outcome.Exists))
                    {
                        record = record with
                        {
                            Writer = new(caller?.Name, Via.Http, context.Connection.RemoteIpAddress),
                            Written = WriteTally.One(body.Bytes.Length, isNew: condition == Condition.Always ? null : condition == Condition.Absent),
                        };
                    }

                    status = (outcome, condition) is (Outcome.Invalid, Condition.Absent) && sessions.Store.WhyUnsupported(key, Need.Conditions) is { } limitation
                        ? WriteProblem(context, path, _checks.RefuseCreation(context, limitation))
                        : WriteAcknowledgement(context, path, operation, outcome);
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
                _limits.ValueBytes.CountRefusal();
                _checks.Report(context, _limits.ValueBytes.Refusal);
            }

            logger.BodyUnreadable(status, RequestIds.Of(request));
            throw;
        }
        catch (Exception fault)
        {
            status = WriteFault(context, path, operation, fault);
        }
        finally
        {
            value?.Dispose();
            body.Release();
            var ended = time.GetTimestamp();
            if (status < StatusCodes.Status500InternalServerError && HasGivenUpOnStorage(context, time.GetElapsedTime(askedAt ?? ended, ended)))
            {
                status = ProblemDetails.For(sessions.Failures.Judge(StoreOperationOf(operation), s_tooLate, key)).Status;
            }

            var (hasFailed, took) = (status is >= StatusCodes.Status500InternalServerError or RequestMetrics.ClientGone, time.GetElapsedTime(started, ended));
            metrics.RecordHttp(method, status, took);
            if ((hasFailed || took >= Trouble.SlowFrom) && !key.Utf8.IsEmpty)
            {
                record = record with { Trouble = (new(hasFailed, took, IsLostRead: hasFailed && operation.HasFlag(Operation.Read)), [key]) };
            }

            sessions.Observers.NoteAnswered(record);
            if (span is not null)
            {
                RequestTracing.End(span, status);
            }

            if (renewal.IsCompleted)
            {
                path.Return(); // otherwise the renewal still needs the key, and the garbage collector takes the buffer
            }
        }

        if (unsentBytes == 0) // a large answer would hold up the other sockets
        {
            await round;
        }

        // The answer does not wait for the renewal. The next request of the connection does.
        if (unsentBytes > 0 || !renewal.IsCompleted)
        {
            try
            {
                await context.Response.BodyWriter.FlushAsync();
            }
            finally
            {
                await renewal;
                _limits.Buffers.Release(unsentBytes);
            }
        }
    }

    /// <inheritdoc cref="RequestChecks.IsWebPage"/>
    public bool IsWebPage(HttpRequest request) => _checks.IsWebPage(request);

    /// <summary>
    /// A client that leaves while the storage is slow has met a timeout of its own, so its user has seen a failure. That also holds for a
    /// write that succeeds afterwards. A client that leaves earlier has other reasons.
    /// </summary>
    private static bool HasGivenUpOnStorage(HttpContext context, TimeSpan waited) =>
        waited.TotalSeconds > RequestMetrics.SlowSeconds && context.RequestAborted.IsCancellationRequested;

    private static StoreOperation StoreOperationOf(Operation operation) => operation switch
    {
        Operation.Write => StoreOperation.Write,
        Operation.Delete => StoreOperation.Delete,
        _ => StoreOperation.Read,
    };

    private static int WriteProblem(HttpContext context, in RequestPath path, ProblemDetails problem)
    {
        problem.Write(context, problem.HidesKey ? path.Base.Span : path.Path.Span);
        return problem.Status;
    }

    private static int WriteAcknowledgement(HttpContext context, in RequestPath path, Operation operation, Outcome outcome)
    {
        if (outcome != Outcome.Done)
        {
            // A write or delete misses its session only if it has a condition.
            return WriteProblem(context, path, outcome == Outcome.Missing ? ProblemDetails.PreconditionFailed : ProblemDetails.For(outcome));
        }

        var response = context.Response;
        response.Headers.CacheControl = HeaderValues.NoStore;
        if (operation == Operation.Delete)
        {
            return response.StatusCode = StatusCodes.Status204NoContent;
        }

        response.ContentLength = 0;
        return response.StatusCode = StatusCodes.Status201Created;
    }

    /// <summary>Call this after the body is read. With HTTP/2, the connection's last byte may belong to another request.</summary>
    /// <remarks>
    /// In Kask's pod, a client on loopback is the sidecar. If the whole pod stood still, the request may have waited there, although the
    /// kernel says that it has just arrived.
    /// </remarks>
    private ArrivalTime ArrivalOf(HttpContext context)
    {
        var (any, last) = new ArrivalClock(context.Features.Get<IConnectionSocketFeature>()?.Socket, time, PauseWatch.OfProcess).Read();
        var isFromSidecar = options.ReplacesKask && context.Connection.RemoteIpAddress is { } client && IPAddress.IsLoopback(client);
        return isFromSidecar || HttpProtocol.IsHttp2(context.Request.Protocol) ? any : last;
    }

    /// <summary>Writes the value into the connection's buffer. A large one is counted in the budget until the client has taken it.</summary>
    private int WriteValue(HttpContext context, in RequestPath path, in Entry entry, ref long unsentBytes)
    {
        if (entry.Kind != Storage.EntryKind.Bytes)
        {
            return WriteProblem(context, path, ProblemDetails.Collection);
        }

        var value = entry.Value;
        var hasBody = context.Request.Method != HttpMethods.Head;
        if (hasBody && !_limits.Buffers.TryCover(ref unsentBytes, value.Length))
        {
            _checks.Report(context, _limits.BufferedBytes.Refusal);
            return WriteProblem(context, path, ProblemDetails.For(Outcome.Busy));
        }

        var response = context.Response;
        response.Headers.ContentType = HeaderValues.OctetStream;
        response.Headers.CacheControl = HeaderValues.NoStore;
        response.Headers[HeaderValues.Ttl] = TtlHeader.Format(sessions.TtlToReport(entry));
        response.ContentLength = value.Length;
        if (hasBody)
        {
            response.StartResponse();
            value.CopyTo(response.BodyWriter);
        }

        return response.StatusCode;
    }

    private int WriteFault(HttpContext context, in RequestPath path, Operation operation, Exception fault)
    {
        var problem = ProblemDetails.For(sessions.Failures.Faulted(StoreOperationOf(operation), fault, RequestIds.Of(context.Request)));
        if (!context.Response.HasStarted)
        {
            return WriteProblem(context, path, problem);
        }

        context.Abort(); // or the client takes a part of the value for the whole
        return problem.Status;
    }

    private sealed class NamedRequest(HttpContext context) : INamedRequest
    {
        public string Id => RequestIds.Of(context.Request);
    }
}
