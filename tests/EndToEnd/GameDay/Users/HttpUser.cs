using System.Net;

namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>A plain client of Holdfast's HTTP listener. For a page, it reads its session and writes it again.</summary>
internal sealed class HttpUser(Uri session) : IUser
{
    private readonly HttpClient _http = new();

    public Task<string> LogInAsync() => WriteAsync(CancellationToken.None);

    public async Task<string> LoadAsync(CancellationToken timeout)
    {
        using HttpResponseMessage read = await _http.GetAsync(session, timeout);
        if (!read.IsSuccessStatusCode)
        {
            return read.StatusCode == HttpStatusCode.NotFound ? Pages.Nobody : $"{(int)read.StatusCode}";
        }

        string value = await read.Content.ReadAsStringAsync(timeout);
        return value == Pages.LoggedIn
            ? await WriteAsync(timeout)
            : throw new InvalidOperationException($"A wrong value: {value}");
    }

    public async Task<string> LogOutAsync()
    {
        using HttpResponseMessage deleted = await _http.DeleteAsync(session);
        return deleted.IsSuccessStatusCode ? Pages.Nobody : $"{(int)deleted.StatusCode}";
    }

    public IUser Copy() => new HttpUser(session);

    public void Dispose() => _http.Dispose();

    private async Task<string> WriteAsync(CancellationToken timeout)
    {
        using StringContent value = new(Pages.LoggedIn);
        using HttpResponseMessage written = await _http.PostAsync(session, value, timeout);
        return written.IsSuccessStatusCode ? Pages.LoggedIn : $"{(int)written.StatusCode}";
    }
}
