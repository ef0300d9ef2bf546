using System.Globalization;
using System.Net;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>A browser with its cookies, in front of oauth2-proxy.</summary>
internal sealed class ProxyVisitor : IDisposable
{
    private readonly CookieContainer _cookies = new();
    private readonly HttpClient _http;

    public ProxyVisitor(Uri proxy) => _http = new(new HttpClientHandler { CookieContainer = _cookies }) { BaseAddress = proxy };

    /// <summary>Another browser with the cookies that this one has now.</summary>
    public ProxyVisitor Copy()
    {
        ProxyVisitor copy = new(_http.BaseAddress!);
        copy._cookies.Add(_cookies.GetAllCookies());
        return copy;
    }

    /// <summary>Follows the redirects to the identity provider and back.</summary>
    public Task LogInAsync() => VisitAsync("oauth2/start", HttpStatusCode.OK);

    /// <summary>Ends on the page for the login, which has the status 403.</summary>
    public Task LogOutAsync() => VisitAsync("oauth2/sign_out", HttpStatusCode.Forbidden);

    /// <summary>The access token in its session; null if it is not logged in.</summary>
    public async Task<int?> ReadTokenAsync()
    {
        using HttpResponseMessage response = await _http.GetAsync("oauth2/auth");
        if (response.StatusCode == HttpStatusCode.Unauthorized)
        {
            return null;
        }

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        return int.Parse(response.Headers.GetValues("X-Auth-Request-Access-Token").Single(), CultureInfo.InvariantCulture);
    }

    public void Dispose() => _http.Dispose();

    private async Task VisitAsync(string page, HttpStatusCode expected)
    {
        using HttpResponseMessage response = await _http.GetAsync(page);
        Assert.Equal(expected, response.StatusCode);
    }
}
