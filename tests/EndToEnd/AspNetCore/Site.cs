using System.Security.Claims;
using Holdfast.AspNetCore;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>A web server whose pages are the test's own code. It keeps its key ring and its clock through a new start.</summary>
/// <param name="applicationName">That of Data Protection. By default, no other site has the same.</param>
/// <param name="start">That of its clock. By default, it is far from Holdfast's.</param>
internal sealed class Site(string? applicationName = null, DateTimeOffset? start = null) : IAsyncDisposable
{
    private readonly TemporaryFolder _keys = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false });
    private readonly System.Collections.Concurrent.ConcurrentDictionary<string, RequestDelegate> _pages = new();
    private WebApplication? _app;
    private int _requests;

    public FakeTimeProvider Time { get; } = new(start ?? new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public string KeyRingFolder => _keys.Path;

    public Uri Address => new(_app!.Urls.Single());

    public IServiceProvider Services => _app!.Services;

    public Logins Logins => Services.GetRequiredService<Logins>();

    public static ClaimsPrincipal User(string name, params Claim[] more) =>
        new(new ClaimsIdentity([new(ClaimTypes.Name, name), .. more], "password"));

    /// <param name="map">Adds endpoints beside the test's pages.</param>
    public async Task StartAsync(Action<IServiceCollection> add, Action<WebApplication>? map = null)
    {
        await StopAsync();
        var builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        add(builder.Services.AddSingleton<TimeProvider>(Time));
        builder
            .Services.AddDataProtection()
            .PersistKeysToFileSystem(new(_keys.Path))
            .SetApplicationName(applicationName ?? _keys.Path);
        builder.Services.AddRoutingCore().AddDistributedMemoryCache().AddSession().AddAuthentication().AddCookie();
        _app = builder.Build();
        map?.Invoke(_app);
        _app.UseSession()
            .Use(
                async (context, next) =>
                {
                    if (context.GetEndpoint() is not null)
                    {
                        await next(context);
                        return;
                    }

                    await _pages[context.Request.Path](context);
                    await context.Session.LoadAsync();
                    await context.Response.WriteAsync(
                        context.User.Identity?.Name ?? context.Session.GetString("user") ?? "nobody"
                    );
                }
            );
        await _app.StartAsync();
    }

    /// <returns>The user or the status of an error, and the cookie that the response sets.</returns>
    public async Task<(string User, string? Cookie)> VisitAsync(string? cookie, RequestDelegate? page = null)
    {
        var path = $"/{Interlocked.Increment(ref _requests)}";
        _pages[path] = page ?? (_ => Task.CompletedTask);
        return await GetAsync(path, cookie);
    }

    /// <inheritdoc cref="VisitAsync"/>
    public async Task<(string User, string? Cookie)> GetAsync(string path, string? cookie)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, _app!.Urls.Single() + path);
        request.Headers.TryAddWithoutValidation("Cookie", cookie);
        request.Headers.Add("User-Agent", "Lynx");
        using var response = await _http.SendAsync(request);
        return (
            response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : $"{(int)response.StatusCode}",
            response.Headers.TryGetValues("Set-Cookie", out var set) ? set.Last().Split(';')[0] : null
        );
    }

    /// <summary>Returns when the page has read its login and its session. The result lets it go on.</summary>
    public async Task<Func<Task<(string User, string? Cookie)>>> BeginSlowPageAsync(string? cookie, RequestDelegate rest)
    {
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource released = new();
        var visit = VisitAsync(cookie, async context =>
        {
            await context.Session.LoadAsync();
            begun.SetResult();
            await released.Task;
            await rest(context);
        });
        await Task.WhenAny(begun.Task, visit);
        return () =>
        {
            released.SetResult();
            return visit;
        };
    }

    public async Task<string?> LogInAsync(string name) =>
        (await VisitAsync(null, context => context.SignInAsync(User(name)))).Cookie;

    public Task<(string User, string? Cookie)> LogOutAsync(string? cookie) =>
        VisitAsync(cookie, context => context.SignOutAsync());

    /// <summary>The user of each cookie, with spaces between them.</summary>
    public async Task<string> WhoAsync(params string?[] cookies) =>
        string.Join(' ', (await Task.WhenAll(cookies.Select(cookie => VisitAsync(cookie)))).Select(page => page.User));

    /// <summary>Decrypts the cookie as the session's middleware does.</summary>
    public string SessionKeyOf(string cookie)
    {
        var text = Uri.UnescapeDataString(cookie.Split('=', 2)[1]);
        var bytes = Convert.FromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='));
        return System.Text.Encoding.UTF8.GetString(Services.GetDataProtector("SessionMiddleware").Unprotect(bytes));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
        _keys.Dispose();
    }

    private ValueTask StopAsync() => _app?.DisposeAsync() ?? default;
}
