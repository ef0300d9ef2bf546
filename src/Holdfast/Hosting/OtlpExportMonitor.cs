using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>Logs when the collector stops accepting one signal, and when it accepts the signal again.</summary>
internal sealed class OtlpExportMonitor(HttpMessageHandler inner, string signal, Uri collector, Func<ILogger> logger)
    : DelegatingHandler(inner)
{
    private bool _isFailing;

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return Note(base.Send(request, cancellationToken));
        }
        catch (Exception failure)
        {
            Note(failure);
            throw;
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return Note(await base.SendAsync(request, cancellationToken));
        }
        catch (Exception failure)
        {
            Note(failure);
            throw;
        }
    }

    private HttpResponseMessage Note(HttpResponseMessage response)
    {
        // A gRPC error has the HTTP status 200 and a separate gRPC status.
        var status = response.Headers.TryGetValues("grpc-status", out var values) ? values.FirstOrDefault() : null;
        Note(
            response.IsSuccessStatusCode && status is null or "0" ? null
            : status is null ? $"HTTP {(int)response.StatusCode}"
            : $"gRPC status {status}"
        );
        return response;
    }

    private void Note(Exception failure) =>
        Note(failure is HttpRequestException { HttpRequestError: var error } ? error.ToString() : failure.GetType().Name);

    /// <param name="problem">Null after a success.</param>
    private void Note(string? problem)
    {
        if (Interlocked.Exchange(ref _isFailing, problem is not null) == problem is not null)
        {
            return;
        }

        if (problem is null)
        {
            logger().CollectorReached(signal, collector.AbsoluteUri);
        }
        else
        {
            logger().CollectorFails(signal, collector.AbsoluteUri, problem);
        }
    }
}
