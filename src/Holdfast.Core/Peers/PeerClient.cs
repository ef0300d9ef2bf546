using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Holdfast.Peers;

/// <summary>Asks peers for their state. Thread-safe.</summary>
/// <remarks>
/// It asks <c>/readyz</c>, because a load balancer reaches that path already, and a new path could hide a session of the same
/// name. With the header <c>Holdfast-Peer</c>, the answer has ids that show whether the address still leads to the listed
/// instance.
/// </remarks>
/// <param name="ownId">An address that leads back to this instance is not the peer's.</param>
internal sealed class PeerClient(string ownId, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new(CreateHandler()) { MaxResponseContentBufferSize = 4096 };

    /// <summary>Returns the answer with the address that gave it, or null.</summary>
    /// <param name="lastUrl">The address that answered last time. Without one, all are tried.</param>
    public async Task<(Uri Url, PeerAnswer Answer)?> AskAsync(InstanceRow peer, Uri? lastUrl, CancellationToken stopping)
    {
        using CancellationTokenSource timeout = new(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var questions = (lastUrl is null ? peer.Urls : [lastUrl]).Select(url => AskAtAsync(url, peer, either.Token));
        await foreach (var question in Task.WhenEach(questions))
        {
            if (await question is { } answer)
            {
                await either.CancelAsync();
                return answer;
            }
        }

        return null;
    }

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Certificates are not checked: a peer is asked by its IP address, which they seldom have. An answer counts only for an instance
    /// that cannot serve anyway.
    /// </summary>
    [SuppressMessage("Security", "CA5359", Justification = "Nothing secret is sent.")]
    private static SocketsHttpHandler CreateHandler() =>
        new()
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = s_timeout,
            SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
        };

    private async Task<(Uri, PeerAnswer)?> AskAtAsync(Uri url, InstanceRow peer, CancellationToken cancellationToken)
    {
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Get, new Uri(url, "readyz"));
            request.Headers.Add(PeerAnswer.Header, "1");
            using var response = await _http.SendAsync(request, cancellationToken);
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            var answer = JsonSerializer.Deserialize(body, PeerJson.Default.PeerAnswer);
            return answer is not null && answer.Place == peer.Place && answer.Id != ownId ? (url, answer) : null;
        }
        catch (Exception failure)
            when (failure is HttpRequestException or OperationCanceledException or JsonException or ObjectDisposedException)
        {
            return null;
        }
    }
}
