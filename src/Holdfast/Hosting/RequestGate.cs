using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Protocols.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Hosting;

/// <summary>
/// The first stop of every HTTP request. It holds requests until the store is open. It closes connections in the drain, and while the
/// instance is out of the pool.
/// </summary>
/// <param name="endpoints">They answer until the store is open.</param>
/// <param name="isOnAdmin">Whether a request came through the admin port or the Unix socket.</param>
internal sealed class RequestGate(
    AdminOptions admin,
    TimeSpan clientTimeout,
    ServiceEndpoints endpoints,
    Func<HttpContext, bool> isOnAdmin,
    TimeProvider time
)
{
    private static readonly TimeSpan s_timeToServe = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Opened? _open;
    private volatile bool _isDraining;

    public Task HandleAsync(HttpContext context)
    {
        var open = _open;
        if (_isDraining || open?.Health.LeftPool is not null)
        {
            context.Response.Headers.Connection = "close";
        }

        return open is not null ? open.Handler(context) : AnswerStartingAsync(context);
    }

    /// <summary>Passes all requests to the handler, also those that wait.</summary>
    public void Open(RequestDelegate handler, ServiceHealth health)
    {
        _open = new(handler, health);
        _opened.SetResult();
    }

    /// <summary>
    /// Clients that keep connections open must leave too, or the end of the drain would cut their next request.
    /// </summary>
    public void BeginDraining() => _isDraining = true;

    /// <summary>
    /// Answers while the store opens, which may take minutes. <c>/healthz</c> answers, so that the process is not restarted.
    /// <c>/readyz</c> returns 503. Requests for sessions wait instead of failing, because most stores open within a second.
    /// </summary>
    private async Task AnswerStartingAsync(HttpContext context)
    {
        var isAdmin = isOnAdmin(context);
        var target = RequestPath.Decode(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        RequestDelegate? answer =
            admin.Only && !isAdmin ? null
            : target.Path.Span.SequenceEqual("/healthz"u8) ? endpoints.HealthAsync
            : target.Path.Span.SequenceEqual("/readyz"u8) ? endpoints.ReadyAsync
            : null;
        if (answer is null && !isAdmin)
        {
            await _opened
                .Task.WaitAsync(clientTimeout - s_timeToServe, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        answer ??= _open?.Handler;
        if (answer is null)
        {
            ProblemDetails.Unavailable.Write(context, target.Path.Span);
        }

        target.Return();
        await (answer?.Invoke(context) ?? Task.CompletedTask);
    }

    private sealed record Opened(RequestDelegate Handler, ServiceHealth Health);
}
