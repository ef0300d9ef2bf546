using System.Net;
using System.Text.RegularExpressions;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>A browser with its cookies, on the page of an application in examples/.</summary>
internal sealed partial class Browser : IDisposable
{
    private readonly CookieContainer _cookies = new();
    private readonly HttpClient _http;

    public Browser(Uri application)
    {
        Application = application;
        _http = new HttpClient(new HttpClientHandler { CookieContainer = _cookies });
    }

    /// <summary>The server of the next page. Cookies go to every port.</summary>
    public Uri Application { get; set; }

    /// <summary>Who logs in.</summary>
    public string Name { get; set; } = "ada";

    /// <summary>Gives each further request a connection of its own.</summary>
    public void DisableKeepAlive() => _http.DefaultRequestHeaders.ConnectionClose = true;

    public CookieCollection Cookies => _cookies.GetAllCookies();

    /// <summary>Another browser with the cookies that this one has now.</summary>
    public Browser Copy()
    {
        Browser copy = new(Application);
        copy._cookies.Add(_cookies.GetAllCookies());
        return copy;
    }

    /// <summary>Loads the page.</summary>
    /// <returns>The user and the number of items in the cart; <c>nobody</c>; or the status of an error.</returns>
    public async Task<string> LoadAsync() => await ReadAsync(await _http.GetAsync(Application));

    /// <summary>As <see cref="LoadAsync"/>, for a user who gives up.</summary>
    public async Task<string> LoadUntilAsync(CancellationToken timeout) => await ReadAsync(await _http.GetAsync(Application, timeout));

    /// <summary>Presses a button of the page: login, add or logout.</summary>
    /// <returns>The page that follows, as <see cref="LoadAsync"/>.</returns>
    public async Task<string> PressAsync(string button)
    {
        using FormUrlEncodedContent form = new(button == "login" ? [new("user", Name)] : Array.Empty<KeyValuePair<string, string>>());
        return await ReadAsync(await _http.PostAsync(new Uri(Application, button), form));
    }

    public void Dispose() => _http.Dispose();

    private static async Task<string> ReadAsync(HttpResponseMessage response)
    {
        using (response)
        {
            string page = await response.Content.ReadAsStringAsync();
            Match user = User().Match(page);
            return !response.IsSuccessStatusCode ? $"{(int)response.StatusCode}"
                : user.Success ? $"{user.Groups[1]} {user.Groups[2]}"
                : page.Contains("Log in", StringComparison.Ordinal) ? "nobody"
                : throw new InvalidOperationException($"An unknown page: {page}");
        }
    }

    [GeneratedRegex(@"Hello, (\w+)\. Items in your cart: (\d+)\.")]
    private static partial Regex User();
}
